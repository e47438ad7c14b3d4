package io.streamwright.transaction;

import io.streamwright.log.client.CommitResult;
import io.streamwright.topology.UndoLog;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records of a task's transaction, and queues them for a committer at the commit. The next transaction may
 * append while a commit is in flight.
 *
 * <p>Confined to the task's thread. Futures complete on any thread.
 */
public interface TaskWriter {
    /** Returns the transactional id, or the pattern of the ids that the task shares with others. */
    String transactionalId();

    /** Returns whether the open transaction has used up its share of the buffer, and should commit. */
    boolean isFull();

    /**
     * Makes sure that no earlier transaction of the task can still commit, and returns the committed offsets of its
     * inputs.
     */
    CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs);

    /** Sets whether {@link #append} may be called, which requires an open transaction. */
    void takeRecords(boolean takes);

    /** Lets a log undo the records that are appended while it is recording. */
    void undoWith(UndoLog undo);

    /** Offers further records to a picker, which delivers its choice when a transaction is sealed. */
    void offerRowsTo(RowPicker picker);

    /**
     * Copies a record.
     *
     * @throws LogCallFailedException with what {@link TransactionalWriter#append} throws, if the log would reject the record
     */
    void append(
            TopicPartition partition, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers);

    /**
     * Ends the open transaction with the task's input offsets. Later records belong to the next one.
     *
     * @param changed false if they need no transaction of their own, because they equal the committed ones
     */
    void seal(Map<TopicPartition, OffsetAndMetadata> offsets, boolean changed);

    /** Starts the commit. If the future fails, call this again, or {@link #abort}, or {@link #abandon}. */
    CompletableFuture<CommitResult> commit();

    /** Returns how much longer than a request the pending commit may take, because it has too many records to send at once. */
    long sendingTimeMs();

    /** Returns the outcome of the last {@link #commit}. Unlike the future of that call, it does not fail while a committer keeps trying. */
    CompletableFuture<CommitResult> outcome();

    /** Returns the last error that the pending commit has met, even if a committer has dealt with it; null if there is none. */
    @Nullable
    RuntimeException lastCommitError();

    /** Releases what was kept in order to repeat the commit, which has succeeded. */
    void committed(CommitResult result);

    /** Drops the open transaction and withdraws the committing one. The future fails if that may have taken effect. */
    CompletableFuture<@Nullable Void> abort();

    /** Gives up all transactions without waiting. Only {@link #open} may follow, which finds out their outcome. */
    void abandon();

    /** Abandons the writer for good. */
    void close();
}
