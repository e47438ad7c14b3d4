package io.streamwright.processor;

import org.apache.kafka.common.TopicPartition;

/**
 * Follows what standby tasks load from changelogs (KIP-988).
 *
 * <p>Called by the loop that loads: return soon, as copies fall behind meanwhile. An exception that it throws goes to the
 * uncaught exception handler.
 */
public interface StandbyUpdateListener {

    /** Why a standby ends. */
    enum SuspendReason {
        /** The task is a standby elsewhere, or nowhere, from now on. */
        MIGRATED,
        /** The task is run here from now on. */
        PROMOTED
    }

    /**
     * A store begins to be followed.
     *
     * @param topicPartition the changelog partition that it follows
     * @param storeName the store
     * @param startingOffset offset of the first record to load
     */
    void onUpdateStart(TopicPartition topicPartition, String storeName, long startingOffset);

    /**
     * Records were put into the store.
     *
     * @param topicPartition the changelog partition
     * @param storeName the store
     * @param taskId the task that has the store
     * @param batchEndOffset the last offset that the store has now
     * @param batchSize how many records there were; none if only markers were passed
     * @param currentEndOffset where the changelog ends, as far as is known
     */
    void onBatchLoaded(
            TopicPartition topicPartition,
            String storeName,
            TaskId taskId,
            long batchEndOffset,
            long batchSize,
            long currentEndOffset);

    /**
     * The store is followed no longer.
     *
     * @param topicPartition the changelog partition
     * @param storeName the store
     * @param storeOffset the last offset that the store has; -1 if it has none
     * @param currentEndOffset where the changelog ends, as far as is known
     * @param reason why
     */
    void onUpdateSuspended(
            TopicPartition topicPartition,
            String storeName,
            long storeOffset,
            long currentEndOffset,
            SuspendReason reason);
}
