/**
 * Internal: the partition protocol: validation of batches and markers, the last stable offset and aborted transactions.
 *
 * <p>A pure state machine without threads, clocks, I/O or randomness, confined to one loop. Uses {@code
 * log.embedded.protocol}.
 */
@NullMarked
package io.streamwright.log.embedded.partition;

import org.jspecify.annotations.NullMarked;
