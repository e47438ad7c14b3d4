package io.streamwright.transaction;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The callbacks through which {@link TaskTransaction} drives its task, on the worker's thread. */
public interface TransactionParticipant {

    Set<TopicPartition> inputs();

    /** Forwards the updates that operators cached until the commit, upstream operators first. */
    void emitPending();

    /** Returns the offsets to commit, with time in their metadata, for all inputs. */
    Map<TopicPartition, OffsetAndMetadata> consumedOffsets();

    /**
     * Narrows the search for the record that caused an abort.
     *
     * @return whether the next transaction will cover fewer records
     */
    boolean narrow(Throwable cause);

    /** Returns whether the transaction on the log is older than the transaction timeout. */
    default boolean isOverdue() {
        return false;
    }

    /** The transaction was lost to a timeout. Returns whether the next attempt will need less time on the log. */
    default boolean shrink() {
        return false;
    }

    /** Returns whether a failure during restoration came from the task rather than the log. */
    default boolean hasFailed(RuntimeException failure) {
        return false;
    }

    /**
     * The transaction is complete and about to commit. Further work belongs to the next transaction, whose output must
     * be held until {@link #releaseOutput}.
     *
     * @param offsets the input offsets at which the next transaction starts
     */
    void sealed(Map<TopicPartition, Long> offsets);

    /**
     * Called when the commit announced by {@link #sealed} has succeeded. Later rollbacks return the task to this
     * commit.
     */
    void committed();

    /** A transaction has begun on the log: appends any output that was held for it. */
    void releaseOutput();

    /** Closes the open processors. {@link #rewind} recreates them. */
    void closeProcessors();

    /**
     * Seeks to the committed offsets, discards buffered input, restores time and recreates the processors.
     *
     * @param committed omits partitions that have no committed offset
     */
    void rewind(Map<TopicPartition, OffsetAndMetadata> committed);
}
