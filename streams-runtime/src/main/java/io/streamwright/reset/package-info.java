/**
 * Public API: resets a stopped application's committed offsets, internal topics and local state.
 *
 * <p>Runs on the caller's thread. Uses the log, the configuration, the state directory and the deployment record.
 */
@NullMarked
package io.streamwright.reset;

import org.jspecify.annotations.NullMarked;
