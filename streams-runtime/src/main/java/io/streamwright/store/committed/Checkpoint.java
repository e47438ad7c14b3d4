package io.streamwright.store.committed;

import org.apache.kafka.common.Uuid;

/**
 * The evidence that decides whether a store may continue from its changelog position. It is written atomically with the
 * store's entries.
 *
 * @param topicId the topic that the position belongs to; {@link Uuid#ZERO_UUID} if unknown
 * @param timeMs a wall-clock time at which the store missed no deletion of a key that it holds
 * @param endOffset the end of the changelog at that time, summed over the store's partitions
 * @param partitionTime the partition time at the store's position, if it is restored through a timestamp extractor
 */
public record Checkpoint(Uuid topicId, long timeMs, long endOffset, long partitionTime) {
    public static final long NO_PARTITION_TIME = -1;

    /** A checkpoint without a partition time. */
    public Checkpoint(Uuid topicId, long timeMs, long endOffset) {
        this(topicId, timeMs, endOffset, NO_PARTITION_TIME);
    }

    public Checkpoint withPartitionTime(long time) {
        return new Checkpoint(topicId, timeMs, endOffset, time);
    }

    /** Returns whether the position is known to belong to another topic. */
    public boolean isOfAnotherTopicThan(Uuid id) {
        return !topicId.equals(Uuid.ZERO_UUID) && !topicId.equals(id);
    }
}
