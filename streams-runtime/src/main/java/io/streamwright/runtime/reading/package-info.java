/**
 * Internal: shared parts of the threads that read the log: the run loop, its supervisor and retries.
 *
 * <p>Runs on the reading thread. May use {@code transaction} and {@code log}.
 */
@NullMarked
package io.streamwright.runtime.reading;

import org.jspecify.annotations.NullMarked;
