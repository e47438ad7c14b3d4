package io.streamwright.runtime.status;

import io.streamwright.log.client.TransactionListing;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The end offsets of the partitions that an instance reads, as last seen by the {@link LogProbe}.
 *
 * @param stable the last stable offsets, at which read-committed readers stop
 * @param end the high watermarks
 * @param blocks the partitions whose last stable offset has stayed below the high watermark since the previous look-up
 */
record LogOffsets(Map<TopicPartition, Long> stable, Map<TopicPartition, Long> end, Map<TopicPartition, Block> blocks) {

    static final LogOffsets NONE = new LogOffsets(Map.of(), Map.of(), Map.of());

    LogOffsets {
        stable = Map.copyOf(stable);
        end = Map.copyOf(end);
        blocks = Map.copyOf(blocks);
    }

    /** Returns the readable offsets from a position on; empty if the position or the partition's end is unknown. */
    OptionalLong lag(TopicPartition partition, @Nullable Long position) {
        Long last = stable.get(partition);
        return last == null || position == null || position < 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, last - position));
    }

    /** Returns the open transaction that a reader at this position cannot pass, if any. */
    Optional<Block> blockAt(TopicPartition partition, long position) {
        return Optional.ofNullable(blocks.get(partition)).filter(block -> block.offset() == position);
    }

    /**
     * An open transaction that hides the rest of a partition.
     *
     * @param offset the transaction's first offset
     * @param hidden the number of offsets from there on
     * @param transaction empty until it is identified, and if the ACLs do not allow that
     */
    record Block(TopicPartition partition, long offset, long hidden, Optional<TransactionListing> transaction) {}
}
