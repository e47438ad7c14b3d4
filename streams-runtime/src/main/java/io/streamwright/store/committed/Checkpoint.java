package io.streamwright.store.committed;

import org.apache.kafka.common.Uuid;

/**
 * Records when a local store was last known to be up to date, and with which changelog topic. A restore uses it to
 * decide whether the store can resume from its saved changelog offset or must be rebuilt. It is written atomically with
 * the store's entries.
 *
 * @param topicId the id of the changelog topic that the saved offset refers to; {@link Uuid#ZERO_UUID} if unknown
 * @param timeMs a wall-clock time at which the store had applied every tombstone for the keys that it holds
 * @param endOffset the changelog's end offset at that time, summed over the store's partitions
 * @param partitionTime the partition time at the store's offset, if restoring the store runs a timestamp extractor;
 *     otherwise {@code NO_PARTITION_TIME}
 * @param marks where the windows of a window or session store are in that topic
 * @param revision identifies the records of a source topic that were skipped and then replayed into the store; 0 for none
 */
public record Checkpoint(
        Uuid topicId, long timeMs, long endOffset, long partitionTime, TimeMarks marks, long revision) {
    public static final long NO_PARTITION_TIME = -1;

    /** A checkpoint without a partition time or marks. */
    public Checkpoint(Uuid topicId, long timeMs, long endOffset) {
        this(topicId, timeMs, endOffset, NO_PARTITION_TIME, TimeMarks.NONE);
    }

    public Checkpoint(Uuid topicId, long timeMs, long endOffset, long partitionTime, TimeMarks marks) {
        this(topicId, timeMs, endOffset, partitionTime, marks, 0);
    }

    public Checkpoint withRevision(long newRevision) {
        return new Checkpoint(topicId, timeMs, endOffset, partitionTime, marks, newRevision);
    }

    public Checkpoint withPartitionTime(long time) {
        return new Checkpoint(topicId, timeMs, endOffset, time, marks, revision);
    }

    public Checkpoint with(TimeMarks newMarks) {
        return new Checkpoint(topicId, timeMs, endOffset, partitionTime, newMarks, revision);
    }

    /**
     * Returns whether the saved changelog topic id is known and differs from {@code id}, as after the topic was
     * recreated.
     */
    public boolean isOfAnotherTopicThan(Uuid id) {
        return !topicId.equals(Uuid.ZERO_UUID) && !topicId.equals(id);
    }
}
