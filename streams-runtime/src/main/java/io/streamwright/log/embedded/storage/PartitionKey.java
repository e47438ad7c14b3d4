package io.streamwright.log.embedded.storage;

import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;

/**
 * Identifies a partition in storage.
 *
 * @param topicId assigned at creation and never reused
 * @param topic the topic name, for messages
 */
public record PartitionKey(int topicId, String topic, int partition) {
    /** Length of an encoded key with an offset. */
    static final int BYTES = 2 * Integer.BYTES + Long.BYTES;

    /** Returns the key of the batch at an offset; keys of one partition sort by offset. */
    byte[] at(long offset) {
        return ByteBuffer.allocate(BYTES)
                .putInt(topicId)
                .putInt(partition)
                .putLong(offset)
                .array();
    }

    /** Returns the key of the partition's snapshot in {@link StateTable#PARTITIONS}. */
    public String snapshotKey() {
        return topicId + "-" + partition;
    }

    /** Returns the key of the partition's usage in the same table. */
    public String usageKey() {
        return snapshotKey() + "/usage";
    }

    public TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }
}
