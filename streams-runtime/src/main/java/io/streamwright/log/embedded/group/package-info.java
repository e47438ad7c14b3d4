/**
 * Internal: the group protocol: membership, committed offsets and pending transactional offsets (KIP-447).
 *
 * <p>A pure state machine without threads, clocks, I/O or randomness, confined to one loop. Uses {@code
 * log.embedded.protocol}.
 */
@NullMarked
package io.streamwright.log.embedded.group;

import org.jspecify.annotations.NullMarked;
