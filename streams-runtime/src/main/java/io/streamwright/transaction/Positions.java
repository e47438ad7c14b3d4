package io.streamwright.transaction;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Strips the metadata from committed offsets. */
final class Positions {
    private Positions() {}

    /** Returns the offsets in a new, mutable map. */
    static Map<TopicPartition, Long> of(Map<TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        offsets.forEach((partition, offset) -> positions.put(partition, offset.offset()));
        return positions;
    }
}
