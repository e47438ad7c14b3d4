/**
 * What the loops that read the log share: the run loop, paused partitions and retries.
 *
 * <p>Run by the loop that reads. May use {@code task.input}, {@code transaction} and {@code log}.
 */
@NullMarked
package io.streamwright.runtime.reading;

import org.jspecify.annotations.NullMarked;
