package io.streamwright.log.client;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The result of a committed transaction.
 *
 * @param nextOffsets for each partition written, the offset after the transaction's last record
 */
public record CommitResult(Map<TopicPartition, Long> nextOffsets) {

    /** The result of a transaction that wrote no record. */
    public static final CommitResult NOTHING_WRITTEN = new CommitResult(Map.of());

    public CommitResult {
        nextOffsets = Map.copyOf(nextOffsets);
    }
}
