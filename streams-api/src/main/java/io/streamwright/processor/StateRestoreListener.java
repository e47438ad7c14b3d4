package io.streamwright.processor;

import org.apache.kafka.common.TopicPartition;

/**
 * Listens to the progress of state restoration.
 *
 * <p>All workers share one listener, so it must be thread-safe. Exceptions go to the uncaught exception handler.
 */
public interface StateRestoreListener {

    /**
     * Called when a store starts restoring.
     *
     * @param partition the changelog partition
     * @param startOffset the offset of the first record to restore
     * @param endOffset the offset at which restoration ends, exclusive
     */
    void onRestoreStart(TopicPartition partition, String storeName, long startOffset, long endOffset);

    /**
     * Called after a batch of records has been restored.
     *
     * @param partition the changelog partition
     * @param storeName the store
     * @param batchEndOffset offset of the batch's last record
     * @param numRestored how many records the batch had
     */
    void onBatchRestored(TopicPartition partition, String storeName, long batchEndOffset, long numRestored);

    /**
     * Called when a store is fully restored.
     *
     * @param partition the changelog partition
     * @param totalRestored the total number of records restored
     */
    void onRestoreEnd(TopicPartition partition, String storeName, long totalRestored);

    /**
     * Called when restoration stops early because the task was closed or moved to another worker.
     *
     * @param partition the changelog partition
     * @param storeName the store
     * @param totalRestored how many records were read so far
     */
    default void onRestoreSuspended(TopicPartition partition, String storeName, long totalRestored) {}
}
