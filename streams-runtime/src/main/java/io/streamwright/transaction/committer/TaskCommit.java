package io.streamwright.transaction.committer;

import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.log.client.CommitResult;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.LogCallFailedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.jspecify.annotations.Nullable;

/**
 * The sealed work of one transaction of a task. It can be sent again, without running user code, until it has an outcome.
 * The task and the committers agree on that: either the task withdraws it first, or a committer claims it first and may commit.
 *
 * <p>Thread-safe: the flags and the count change under this object's lock.
 */
final class TaskCommit {
    final TaskId task;
    final RecordBuffer records;

    /**
     * The task's input offsets, even if they have not changed: they make the group fence a former owner, and the next owner
     * wait for the outcome (KIP-447).
     */
    final Map<TopicPartition, OffsetAndMetadata> offsets;

    /** The value of {@link GroupMembership#memberSince} under which the task was opened. */
    final int memberSince;

    private final CompletableFuture<CommitResult> outcome = new CompletableFuture<>();

    private boolean withdrawn;

    /** Whether a request to commit may have been sent, and no abort has followed it. */
    private boolean claimed;

    private int stalls;

    // Volatile: set by committers, read by the task's thread too.
    private volatile @Nullable RuntimeException lastError;

    // Volatile: replaced by the task's thread, completed by a committer.
    private volatile CompletableFuture<CommitResult> reply = new CompletableFuture<>();

    // Volatile: replaced by a committer, completed by the task's thread.
    private volatile CompletableFuture<Boolean> reaction = new CompletableFuture<>();

    TaskCommit(TaskId task, RecordBuffer records, Map<TopicPartition, OffsetAndMetadata> offsets, int memberSince) {
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException("the commit of task " + task + " has no offsets, so nothing fences it");
        }
        this.task = task;
        this.records = records;
        this.offsets = Map.copyOf(offsets);
        this.memberSince = memberSince;
    }

    boolean writesTo(Set<TopicPartition> partitions) {
        return !partitions.isEmpty() && records.partitions.stream().anyMatch(partitions::contains);
    }

    // ---- for the task

    /** Returns a future for the outcome, which also fails if the commit is {@link #delayed}. */
    CompletableFuture<CommitResult> nextReply() {
        CompletableFuture<CommitResult> next = new CompletableFuture<>();
        reply = next;
        var _ = outcome.whenComplete((result, failure) -> {
            if (failure == null) {
                next.complete(result);
            } else {
                next.completeExceptionally(failure);
            }
        });
        reaction.complete(true);
        return next;
    }

    CompletableFuture<CommitResult> outcome() {
        return outcome.copy();
    }

    boolean hasFailed() {
        return outcome.isCompletedExceptionally();
    }

    /** Prevents further attempts. The future tells whether it is certain that the commit has not taken effect. */
    CompletableFuture<Boolean> withdraw() {
        synchronized (this) {
            withdrawn = true;
            if (!claimed) {
                return CompletableFuture.completedFuture(true);
            }
        }
        reaction.complete(true);
        return outcome.handle((_, _) -> !isClaimed());
    }

    synchronized boolean isClaimed() {
        return claimed;
    }

    /** Returns the last error that this commit has met. It is the cause of a later timeout or unknown outcome. */
    @Nullable
    RuntimeException lastError() {
        return lastError;
    }

    /** Returns the error for a commit that has ended while it was claimed. */
    UnknownOutcomeException unknownOutcome() {
        RuntimeException cause = lastError;
        return new UnknownOutcomeException(
                "the commit of task " + task + " may have taken effect" + (cause == null ? "" : " despite " + cause)
                        + ": reopen the task, whose committed offsets show the outcome",
                cause);
    }

    // ---- for committers

    synchronized boolean isWithdrawn() {
        return withdrawn;
    }

    /** Returns whether the transaction may commit: false if the task has withdrawn this commit. */
    synchronized boolean claim() {
        claimed = !withdrawn;
        return claimed;
    }

    /** Notes that the transaction will not commit. */
    void aborted() {
        synchronized (this) {
            claimed = false;
            if (!withdrawn) {
                return;
            }
        }
        failed(new TransactionAbortableException("task " + task + " has withdrawn its commit"));
    }

    /** Notes an error, whether or not the task is told of it. */
    void met(RuntimeException error) {
        lastError = error instanceof LogCallFailedException tagged ? tagged.failure() : error;
    }

    /** Notes that its transaction was given up for a lack of acknowledgements. */
    synchronized void stalled() {
        stalls++;
    }

    synchronized int stalls() {
        return stalls;
    }

    /**
     * Tells the task of a retriable error. The commit stays queued or in flight.
     *
     * @return completes when the task has asked for the outcome again, or has withdrawn the commit
     */
    CompletableFuture<?> delay(RuntimeException error) {
        met(error);
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        reaction = next;
        reply.completeExceptionally(error);
        if (isWithdrawn()) {
            next.complete(true);
        }
        return next;
    }

    /** Like {@link #delay}, for a committer that keeps trying whatever the task does. */
    void delayed(RuntimeException error) {
        var _ = delay(error);
    }

    /** Completes the commit with this task's part of the transaction's result. */
    void committed(CommitResult all) {
        Map<TopicPartition, Long> own = new HashMap<>();
        for (TopicPartition partition : records.partitions) {
            Long nextOffset = all.nextOffsets().get(partition);
            if (nextOffset != null) {
                own.put(partition, nextOffset);
            }
        }
        outcome.complete(new CommitResult(own));
    }

    /** Ends the attempts. Unless {@link #aborted} has followed the last {@link #claim}, the outcome is unknown. */
    void failed(RuntimeException error) {
        met(error);
        outcome.completeExceptionally(error);
    }
}
