package io.streamwright.log.client;

import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The latest transaction of a transactional id (KIP-664).
 *
 * @param state in Kafka's spelling, such as {@code Ongoing} or {@code CompleteCommit}
 * @param startTimeMs when the transaction began; empty unless it is open
 * @param partitions the partitions that still need its end marker
 */
public record TransactionListing(
        String transactionalId,
        long producerId,
        long producerEpoch,
        String state,
        long timeoutMs,
        OptionalLong startTimeMs,
        Set<TopicPartition> partitions) {
    public TransactionListing {
        partitions = Set.copyOf(partitions);
    }
}
