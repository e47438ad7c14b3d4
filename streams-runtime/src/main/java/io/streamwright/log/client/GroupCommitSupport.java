package io.streamwright.log.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * What a log offers to committers. A task buffers its records, and a committer writes them later, possibly in one
 * transaction with those of other tasks.
 *
 * <p>Thread-safe.
 */
public interface GroupCommitSupport {
    /** Returns whether one transaction may carry several tasks. Otherwise each task has a transactional id of its own. */
    boolean sharesTransactions();

    /** Opens a transactional producer, as {@link EngineLog#openWriter} does. The id must have been {@link #settle}d. */
    Writer openSharedWriter(WriterOptions options);

    /** Returns what such a producer needs for each partition that it writes. */
    CompressorSize compressorSize();

    /**
     * Returns a function that a task keeps for all its transactions. For a partition, it returns a check that rejects the records that a
     * writer would reject there, and that is valid for one transaction. It throws {@link
     * org.apache.kafka.common.errors.UnknownTopicOrPartitionException} if the partition does not exist.
     *
     * @param transactionalId the id, or the pattern of the ids, under which the task commits
     */
    Function<TopicPartition, RecordCheck> recordChecks(String transactionalId);

    /**
     * Closes the last transaction of each id in all of its partitions, as far as that is possible now: aborts it if it
     * is open, and writes markers that the log has skipped. May block for a few seconds.
     *
     * @param like has the timeouts of the ids' writers, and the topics in which to look for their transactions
     * @param groupId the group whose offsets their transactions carry
     * @return the ids that must not be opened or begin a transaction yet, with the partitions that they wait for, as far
     *     as those are known
     */
    Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like, String groupId);

    /**
     * Notes that another client may have used some ids since this one did. The next {@link #settle} then does not take this client's last
     * transaction for theirs. Does not block.
     */
    void forgetTransactions(Set<String> transactionalIds);

    /**
     * Returns those partitions from the last {@link #settle} of an id that are available. The id cannot be shown to be closed
     * there, perhaps for long, but other ids can commit there meanwhile. Does not block.
     */
    Set<TopicPartition> inDoubt(String transactionalId);

    /**
     * Returns the transactional ids of an application's committers, except those of the given instances and those that
     * are in use. May block for a few seconds.
     */
    Set<String> abandonedIds(String applicationId, Set<String> instances);

    /**
     * Returns those of the ids that must be {@link #settle}d before they are fenced, because that would make the log
     * forget the outcome of their last transaction.
     */
    Set<String> withOutcome(Set<String> transactionalIds);

    /**
     * Returns a job that writes the markers that the log has skipped in some topics, or in a group's offsets. It fences no producer, and
     * leaves running transactions alone. One thread must run it every few seconds, because it looks only at partitions that have stayed
     * blocked. A run may block for a few seconds.
     *
     * @param transactionalIds selects the ids to repair, whose writers must {@link #settle} them before each transaction
     * @return empty if the log skips no markers
     */
    Optional<Runnable> markerSweep(Predicate<String> transactionalIds, Set<String> topics, String groupId);

    /**
     * Fences the producers of these transactional ids and aborts their open transactions. Ids that the log does not
     * know are skipped.
     */
    void fence(Set<String> transactionalIds, Duration transactionTimeout);

    /** Returns the {@link GroupMembership#instanceId} of each static member of a group. */
    Set<String> instanceIds(String groupId);

    /** Checks the records for one partition without writing them. */
    interface RecordCheck {
        /** Throws what {@link TransactionalWriter#append} throws for a record that it rejects. */
        void check(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers);
    }

    /** A committer's writer. */
    interface Writer extends TransactionalWriter {

        /**
         * Tries to show from this writer's own knowledge that its last transaction is closed in all partitions. May block briefly.
         *
         * @return false if the id must be {@linkplain GroupCommitSupport#settle settled} by the log
         */
        boolean trySettle();

        /** Returns false if a part of the transaction that was just aborted, or has failed to begin, could get into the next one. */
        boolean isReusable();

        /**
         * Flushes, and then commits if {@code mayCommit} agrees. If it does not, the future fails and the transaction stays open.
         * Until the future completes, only {@link #unacknowledged}, {@link #throttleTimeMs} and {@link #close} may be called.
         * The caller must not cancel or complete it.
         *
         * @param mayCommit may be called by any thread
         * @param owner runs an action on the calling thread, for a writer that has no thread for the whole sequence
         */
        default CompletableFuture<CommitResult> commitIf(BooleanSupplier mayCommit, Executor owner) {
            return flush().thenComposeAsync(
                            _ -> mayCommit.getAsBoolean()
                                    ? commit()
                                    : CompletableFuture.failedFuture(
                                            new TransactionAbortableException("the commit was withdrawn")),
                            owner);
        }
    }
}
