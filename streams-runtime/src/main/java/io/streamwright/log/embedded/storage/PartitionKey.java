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
    /** The length of a batch's storage key, which consists of topic id, partition and base offset. */
    static final int BYTES = 2 * Integer.BYTES + Long.BYTES;

    /** Returns the key of the batch at an offset; keys of one partition sort by offset. */
    byte[] at(long offset) {
        return ByteBuffer.allocate(BYTES)
                .putInt(topicId)
                .putInt(partition)
                .putLong(offset)
                .array();
    }

    /**
     * Returns the key in {@link StateTable#PARTITIONS} under which the snapshot of the partition's offsets, producers
     * and transactions is stored.
     */
    public String snapshotKey() {
        return topicId + "-" + partition;
    }

    /**
     * Returns the key in {@code StateTable.PARTITIONS} under which the partition's size and its retention and
     * compaction progress are stored.
     */
    public String usageKey() {
        return snapshotKey() + "/usage";
    }

    public TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }
}
