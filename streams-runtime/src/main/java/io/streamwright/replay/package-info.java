/**
 * Public API: lists an application's dead letters, and returns them to their tasks.
 *
 * <p>Runs on the caller's thread.
 */
@NullMarked
package io.streamwright.replay;

import org.jspecify.annotations.NullMarked;
