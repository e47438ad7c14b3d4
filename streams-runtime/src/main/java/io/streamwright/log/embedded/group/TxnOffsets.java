package io.streamwright.log.embedded.group;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Consumed offsets that a producer adds to its transaction (KIP-447).
 *
 * @param member the consumer, checked against the group's generation
 * @param producer identifies the transaction
 * @param sequence the request's number, from 0 in each transaction and group, so that a delayed duplicate cannot rewind
 *     offsets
 * @param offsets the next offset to consume, by partition
 * @param listed whether the coordinator has just confirmed that the group is durably added to the transaction; may be
 *     false if {@link GroupState#isOpen} is true
 */
public record TxnOffsets(
        GroupMember member,
        ProducerIdentity producer,
        int sequence,
        Map<TopicPartition, OffsetAndMetadata> offsets,
        boolean listed) {
    public TxnOffsets {
        offsets = Map.copyOf(offsets);
        if (sequence < 0) {
            throw new IllegalArgumentException("negative sequence " + sequence + " of offsets of " + producer);
        }
    }
}
