/**
 * Internal: the transaction coordinator, which tracks transactional ids and drives their transactions to completion
 * (KIP-98, KIP-890).
 *
 * <p>A pure state machine without threads, clocks, I/O or randomness, confined to one loop. Uses {@code
 * log.embedded.protocol}.
 */
@NullMarked
package io.streamwright.log.embedded.coordinator;

import org.jspecify.annotations.NullMarked;
