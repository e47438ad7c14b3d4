package io.streamwright.store.changelog;

import org.apache.kafka.common.TopicPartition;

/** Receives the restore progress of one task's stores. Called by the worker that owns the task. */
public interface RestoreProgress {

    /** Ignores all events. */
    RestoreProgress NONE = new RestoreProgress() {};

    /**
     * Called when a store starts restoring. Not called for stores that are up to date.
     *
     * @param startOffset the first offset to restore
     * @param endOffset the exclusive end offset
     */
    default void started(String store, TopicPartition changelog, long startOffset, long endOffset) {}

    /**
     * Called after a batch is restored.
     *
     * @param nextOffset the store's new position, which may be past transaction markers
     * @param records the number of records in the batch; 0 if it had only markers
     */
    default void restored(String store, TopicPartition changelog, long nextOffset, long records) {}

    /** Called when a store is fully restored, with the total number of restored records. */
    default void finished(String store, TopicPartition changelog, long records) {}

    /**
     * Called when restoration stops early. A later restore resumes from the store's position.
     *
     * @param records the number of records restored so far
     */
    default void suspended(String store, TopicPartition changelog, long records) {}
}
