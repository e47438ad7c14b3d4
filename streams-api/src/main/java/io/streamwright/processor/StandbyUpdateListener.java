package io.streamwright.processor;

import org.apache.kafka.common.TopicPartition;

/**
 * Listens to the progress of standby tasks as they read their changelogs (KIP-988).
 *
 * <p>Callbacks run on the thread that updates the standbys, so slow callbacks increase standby lag. Exceptions go to
 * the uncaught exception handler.
 */
public interface StandbyUpdateListener {

    /** The reason why a standby task stops updating. */
    enum SuspendReason {
        /** The standby task is no longer assigned to this instance. */
        MIGRATED,
        /** The standby task has become an active task on this instance. */
        PROMOTED
    }

    /**
     * Called when a standby store starts reading its changelog partition.
     *
     * @param startingOffset the offset of the first record to load
     */
    void onUpdateStart(TopicPartition topicPartition, String storeName, long startingOffset);

    /**
     * Called after a batch from the changelog partition has been written to the store.
     *
     * @param batchEndOffset the last changelog offset applied to the store
     * @param batchSize the number of records; 0 if the batch held only transaction markers
     * @param currentEndOffset the last known end offset of the changelog
     */
    void onBatchLoaded(
            TopicPartition topicPartition,
            String storeName,
            TaskId taskId,
            long batchEndOffset,
            long batchSize,
            long currentEndOffset);

    /**
     * Called when a standby store stops reading its changelog partition.
     *
     * @param storeOffset the last changelog offset applied to the store, or -1 if there is none
     * @param currentEndOffset the last known end offset of the changelog
     */
    void onUpdateSuspended(
            TopicPartition topicPartition,
            String storeName,
            long storeOffset,
            long currentEndOffset,
            SuspendReason reason);
}
