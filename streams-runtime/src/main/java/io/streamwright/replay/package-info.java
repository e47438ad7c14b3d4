/**
 * Public API: lists an application's dead letters, and writes them to their topics again.
 *
 * <p>Runs on the caller's thread.
 */
@NullMarked
package io.streamwright.replay;

import org.jspecify.annotations.NullMarked;
