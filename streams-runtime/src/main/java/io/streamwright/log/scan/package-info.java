/**
 * Reads a bounded range of partitions in one blocking call. Not part of the public API.
 *
 * <p>Run by the calling thread. May use {@code log} and {@code loop}.
 */
@NullMarked
package io.streamwright.log.scan;

import org.jspecify.annotations.NullMarked;
