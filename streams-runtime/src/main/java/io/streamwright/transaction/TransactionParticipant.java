package io.streamwright.transaction;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The callbacks through which {@link TaskTransaction} drives its task, on the worker's thread. */
public interface TransactionParticipant extends FailedWork {

    Set<TopicPartition> inputs();

    /** Forwards the updates that operators cached until the commit, upstream operators first. */
    void emitPending();

    /**
     * Returns the offset to commit for each input partition, with the task's event-time state in the offset metadata.
     */
    Map<TopicPartition, OffsetAndMetadata> consumedOffsets();

    /** Returns the offset at which each input starts after a rewind, without metadata. */
    Map<TopicPartition, OffsetAndMetadata> startOffsets();

    /** Returns whether a failure during restoration came from the task rather than the log. */
    default boolean hasFailed(RuntimeException failure) {
        return false;
    }

    /**
     * Called just before the commit is sent, when the transaction's content is final. Further work belongs to the next
     * transaction.
     *
     * @param offsets the input offsets at which the next transaction starts
     */
    void sealed(Map<TopicPartition, Long> offsets);

    /**
     * Called when a commit has succeeded. Later rollbacks return the task to this commit.
     *
     * @return false if it has brought the task no further, so that its errors keep counting
     */
    boolean committed();

    /** Called when the work since the last commit is known never to commit. A {@link #rewind} follows. */
    default void aborted() {}

    /** Closes the open processors. {@link #rewind} recreates them. */
    void closeProcessors();

    /**
     * Starts the lookups that {@link #rewind} needs, so that it does not block once the result is done. A failed lookup
     * is thrown by {@code rewind}.
     */
    default Future<?> prepareRewind(Map<TopicPartition, OffsetAndMetadata> committed) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Seeks to the committed offsets, discards buffered input, restores time and recreates the processors.
     *
     * @param committed omits partitions that have no committed offset
     */
    void rewind(Map<TopicPartition, OffsetAndMetadata> committed);
}
