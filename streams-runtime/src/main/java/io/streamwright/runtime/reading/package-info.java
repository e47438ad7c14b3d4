/**
 * Shared parts of the threads that read the log: the run loop, paused partitions and retries.
 *
 * <p>Runs on the reading thread. May use {@code task.input}, {@code transaction} and {@code log}.
 */
@NullMarked
package io.streamwright.runtime.reading;

import org.jspecify.annotations.NullMarked;
