/**
 * Internal: the embedded log's read path: published offsets, a cache of recent batches, and the reader.
 *
 * <p>The log's loop publishes to thread-safe views, which readers use from their own threads. Uses {@code
 * log.embedded.batch}, {@code log.embedded.storage} and the aborted transaction index of {@code
 * log.embedded.partition}.
 */
@NullMarked
package io.streamwright.log.embedded.read;

import org.jspecify.annotations.NullMarked;
