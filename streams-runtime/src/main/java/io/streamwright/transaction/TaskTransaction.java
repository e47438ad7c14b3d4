package io.streamwright.transaction;

import static io.streamwright.transaction.TransactionState.ABORTING;
import static io.streamwright.transaction.TransactionState.COMMITTING;
import static io.streamwright.transaction.TransactionState.COMMIT_BACKOFF;
import static io.streamwright.transaction.TransactionState.IDLE;
import static io.streamwright.transaction.TransactionState.OPEN;
import static java.util.Objects.requireNonNull;

import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.RecordRejectedException;
import io.streamwright.processor.TaskId;
import io.streamwright.store.TaskStores;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the transactions that cover the input offsets, store writes and output of one task.
 *
 * <p>{@link TransactionState} lists the states and legal transitions. Time drives them in {@link #step}, results of
 * asynchronous calls in the methods named {@code ...Completed}, and errors in {@link #recover}. Before the first
 * transaction and after a failed one, {@link TaskOpening} brings the task to its last commit.
 *
 * <p>A transaction runs in memory, and reaches the log when it commits. Meanwhile the next one runs: the stores keep its
 * writes apart from the committing ones. If the commit does not succeed, the task rolls back both.
 *
 * <p>Confined to the task's thread. Times are milliseconds of a monotonic clock.
 */
public final class TaskTransaction {
    private static final Logger LOG = LoggerFactory.getLogger(TaskTransaction.class);
    private static final long AT_ONCE = Long.MIN_VALUE;
    private static final long NEVER = Long.MAX_VALUE;

    private final TaskId task;
    private final TaskStores stores;
    private final TransactionParticipant participant;
    private final RecoveryPolicy recovery;
    private final TaskWriter writer;
    private final Consumer<TransactionEvent> events;
    private final LastCommit lastCommit;
    private final TaskOpening opening;
    private final long requestTimeoutMs;

    private TransactionState state = IDLE;
    private TransactionCounters counters = TransactionCounters.NONE;

    /** The commit or abort in flight. Responses to earlier ones are ignored. */
    private @Nullable CompletableFuture<?> awaited;

    /** When the last commit or abort was sent to the log. */
    private long calledAtMs;

    /**
     * The monotonic time of the oldest uncommitted work that no commit in flight covers; {@link #NEVER} if there is
     * none.
     */
    private long workSinceMs = NEVER;

    /** The end of the backoff after the last error. */
    private long notBeforeMs = AT_ONCE;

    /** Whether the commit in its backoff lacks a topic. The task may be closing in order to go on without that topic. */
    private boolean lacksTopic;

    /** Whether the task must {@link #probe} before it does more work. */
    private boolean needsProbe;

    /**
     * Creates an instance whose writer is not open yet: call {@link #step} until {@link
     * #isReady}.
     *
     * @param participant the task's callbacks for commits and rollbacks
     * @param events hands the results of asynchronous calls, such as commits, to the task's stream thread; called by
     *     threads of the log client
     */
    public TaskTransaction(
            TransactionResources resources,
            TaskStores stores,
            TransactionParticipant participant,
            Consumer<TransactionEvent> events) {
        this.task = resources.task();
        this.requestTimeoutMs = resources.errors().requestTimeoutMs();
        this.stores = stores;
        this.participant = participant;
        this.writer = resources.writer();
        this.events = events;
        this.recovery = new RecoveryPolicy(resources, participant);
        this.lastCommit = new LastCommit(stores, this::committedTask);
        this.opening = new TaskOpening(resources, stores, participant, events, lastCommit, this::decide);
        writer.takeRecords(false);
    }

    /**
     * Returns whether a transaction is open or can begin, because no producer initialization, restore, commit or abort
     * is under way.
     */
    public boolean isReady() {
        return isIdle() || state == OPEN;
    }

    /** Returns whether all work is committed. */
    public boolean isIdle() {
        return state == IDLE && opening.state() == OpeningState.READY;
    }

    public boolean isOpen() {
        return state == OPEN;
    }

    /** Returns whether a commit is in flight. */
    public boolean isCommitting() {
        return state == COMMITTING;
    }

    /** Returns when the next transaction may begin, which is in the future after an error. */
    public long notBeforeMs() {
        return Math.max(notBeforeMs, opening.notBeforeMs());
    }

    /** Returns when the work for the next commit started; {@link Long#MAX_VALUE} if there is none. */
    public long workSinceMs() {
        return workSinceMs;
    }

    public OpeningState openingState() {
        return opening.state();
    }

    /** Returns whether a commit or an abort is in flight. */
    public boolean isEnding() {
        return state == COMMITTING || state == ABORTING;
    }

    /** Returns the name of the {@link TransactionState}, or of the {@link OpeningState} while the task is not ready. */
    public String stateName() {
        return opening.state() == OpeningState.READY
                ? state.name()
                : opening.state().name();
    }

    /** Returns when the last commit or abort was sent. */
    public long calledAtMs() {
        return calledAtMs;
    }

    /** Returns the input offsets of the last commit. */
    public Map<TopicPartition, OffsetAndMetadata> committed() {
        return lastCommit.offsets();
    }

    public TransactionCounters counters() {
        int openings = opening.openings();
        if (openings != counters.reinitializations()) {
            counters = counters.reinitialized(openings);
        }
        return counters;
    }

    /**
     * Returns whether a closing task should keep waiting, because a commit or abort is in flight, or a failed
     * commit will be retried by {@code latestMs}. A running producer initialization counts too, because it
     * could fence the instance that takes over the task.
     */
    public boolean isEndingBy(long latestMs) {
        return switch (state) {
            case COMMITTING, ABORTING -> true;
            case COMMIT_BACKOFF -> notBeforeMs <= latestMs && !lacksTopic;
            case IDLE, OPEN -> opening.state() == OpeningState.OPENING;
        };
    }

    /**
     * Returns the monotonic time at which {@link #step} must next be called, such as the end of a backoff or of a
     * request timeout; {@link Long#MAX_VALUE} if the transaction only waits for records or for a response.
     */
    public long nextStepMs() {
        return switch (state) {
            case COMMIT_BACKOFF -> notBeforeMs;
            case IDLE -> opening.nextStepMs();
            case COMMITTING -> calledAtMs + writer.sendingTimeMs() + requestTimeoutMs;
            case ABORTING -> calledAtMs + requestTimeoutMs;
            case OPEN -> NEVER;
        };
    }

    /**
     * Continues opening or restoring, retries a call after its backoff, or handles a response timeout. Returns whether
     * any of these was due.
     *
     * @throws TransactionFailedException if the error handler stops the task
     * @throws RuntimeException from the task, when it returns to its last commit
     */
    public boolean step(long nowMs) {
        if (nowMs < nextStepMs()) {
            return false;
        }
        switch (state) {
            case IDLE -> opening.step(nowMs);

            case COMMIT_BACKOFF -> sendCommit(nowMs);

            case COMMITTING -> responseTimedOut(LogCall.COMMIT, nowMs);
            case ABORTING -> responseTimedOut(LogCall.ABORT, nowMs);
            case OPEN -> throw illegal("has no step");
        }
        return true;
    }

    private void moveTo(TransactionState next) {
        if (!state.canMoveTo(next) || (next != IDLE && opening.state() != OpeningState.READY)) {
            throw illegal("cannot move to " + next);
        }
        state = next;
        writer.takeRecords(next == OPEN || next == COMMITTING);
    }

    // ---- begin and commit

    /** Starts a transaction unless one is running. */
    public void open(long nowMs) {
        if (state != OPEN && state != COMMITTING) {
            moveTo(OPEN);
        }
        workSinceMs = Math.min(workSinceMs, nowMs);
    }

    /**
     * Flushes cached updates, writes changelog records and input offsets, and starts the commit. Later work belongs to
     * the next transaction. Does nothing if no transaction is open.
     *
     * @throws LogCallFailedException if the log refused a write: call {@link #failed}
     * @throws RuntimeException from an operator that emits on commit: call {@link #abort}
     */
    public void commit(long nowMs) {
        if (state != OPEN) {
            return;
        }
        participant.emitPending();
        writeChangelogs();
        Map<TopicPartition, OffsetAndMetadata> offsets = Map.copyOf(participant.consumedOffsets());
        seal(offsets, !offsets.equals(lastCommit.offsets()));
        lastCommit.seal(offsets);
        participant.sealed(LastCommit.positions(offsets));
        workSinceMs = NEVER;
        sendCommit(nowMs);
    }

    /**
     * Writes the stores' changes to their changelogs in the open transaction. A changelog record cannot be left out, so
     * a rejection is rethrown as an abortable error, which starts the search for the input record that caused it.
     */
    private void writeChangelogs() {
        try {
            stores.writeChanges(writer::append);
        } catch (LogCallFailedException e) {
            if (e.failure() instanceof RecordRejectedException rejected) {
                throw new LogCallFailedException(
                        LogCall.APPEND,
                        LogErrors.abortable(
                                "a changelog record was rejected: " + rejected.getMessage(), rejected.reason()));
            }
            throw e;
        }
    }

    /**
     * Starts and commits a transaction that contains only the given output, such as dead letters, and no input offsets,
     * store changes or cached updates.
     *
     * @param writes writes the output by calling {@link TaskWriter#append}
     * @throws LogCallFailedException if the log refused a write: call {@link #failed}
     */
    public void commitOutputOnly(Runnable writes, long nowMs) {
        open(nowMs);
        writes.run();
        seal(unchangedOffsets(), false);
        workSinceMs = NEVER;
        sendCommit(nowMs);
    }

    /** Returns whether the task may do no work until a {@link #probe} has succeeded. */
    public boolean needsProbe() {
        return needsProbe;
    }

    /**
     * Commits the unchanged offsets and nothing else, which tells an outage of the log from a poison record. That is no
     * progress, so the failures keep counting. Returns false if it must wait for a transaction to end.
     */
    public boolean probe(long nowMs) {
        if (!isIdle()) {
            return false;
        }
        commitOutputOnly(() -> {}, nowMs);
        return true;
    }

    /** Returns the offsets at which the task stands after a rewind, which fence its commit. */
    private Map<TopicPartition, OffsetAndMetadata> unchangedOffsets() {
        return lastCommit.offsets().isEmpty() ? participant.startOffsets() : lastCommit.offsets();
    }

    private void seal(Map<TopicPartition, OffsetAndMetadata> offsets, boolean changed) {
        try {
            writer.seal(offsets, changed || needsProbe);
        } catch (RuntimeException e) {
            throw new LogCallFailedException(LogCall.ADD_OFFSETS, e);
        }
    }

    private void sendCommit(long nowMs) {
        moveTo(COMMITTING);
        await(lastCommit.send(writer), this::commitCompleted, nowMs);
    }

    @SuppressWarnings("ReferenceEquality") // a future has only its identity
    private <T extends @Nullable Object> void await(CompletableFuture<T> call, Completion<T> completion, long nowMs) {
        awaited = call;
        calledAtMs = nowMs;
        var _ = call.whenComplete((result, error) -> events.accept(completedMs -> {
            if (call == awaited) {
                completion.accept(result, error instanceof CompletionException ? error.getCause() : error, completedMs);
            }
        }));
    }

    private void commitCompleted(@Nullable CommitResult result, @Nullable Throwable error, long nowMs) {
        if (error instanceof RewindException reason) {
            repeat(reason, nowMs);
            return;
        }
        if (error instanceof LogCallFailedException write) {
            failed(write, nowMs); // the committer did not get as far as the commit
            return;
        }
        if (result == null) {
            recover(new TransactionError(requireNonNull(error), LogCall.COMMIT), nowMs);
            return;
        }
        writer.committed(result);
        needsProbe = false;
        if (!result.nextOffsets().isEmpty() || !lastCommit.isUnchanged()) {
            counters = counters.committed(new TransactionCounters.Commit(nowMs, nowMs - calledAtMs));
        }
        try {
            lastCommit.committed(result.nextOffsets());
        } catch (Throwable e) {
            // The log has committed regardless, so the stores must catch up from their changelogs.
            replaceProducer(nowMs + recovery.backoffMs());
            throw e;
        }
        moveTo(workSinceMs == NEVER ? IDLE : OPEN);
    }

    private void committedTask() {
        if (participant.committed()) {
            recovery.progressed();
        }
    }

    // ---- abort and recovery

    /**
     * Rolls back all work since the last commit. Does nothing if the task is already returning to its last commit.
     *
     * @throws IllegalStateException during a commit, whose outcome must be awaited first
     */
    public void abort(Throwable cause, long nowMs) {
        LOG.debug("{} rolls back in state {}", describe(), state, cause);
        switch (state) {
            case OPEN -> rollBack(nowMs);
            case IDLE -> {
                if (isIdle()) {
                    rewind(nowMs);
                }
            }
            case COMMITTING, COMMIT_BACKOFF -> throw illegal("cannot abort");
            case ABORTING -> {}
        }
    }

    /** Rolls back the work that must be repeated. A commit in flight must have failed for that reason. */
    public void repeat(Throwable cause, long nowMs) {
        LOG.info("task {} rewinds, because {}", task, cause.getMessage());
        if (state == COMMITTING) {
            rollBack(nowMs);
        } else {
            abort(cause, nowMs);
        }
    }

    private void rollBack(long nowMs) {
        counters = counters.aborted();
        lastCommit.aborted();
        participant.aborted();
        moveTo(ABORTING);
        await(writer.abort(), (_, error, completedMs) -> abortCompleted(error, completedMs), nowMs);
    }

    private void abortCompleted(@Nullable Throwable error, long nowMs) {
        if (error == null) {
            rewind(nowMs);
        } else if (error instanceof UnknownOutcomeException) {
            // The rewind has been decided, and only opening finds out to which commit.
            LOG.warn("{} reopens its transactional id in order to rewind: {}", describe(), error.toString());
            replaceProducer(notBeforeMs);
        } else {
            recover(new TransactionError(error, LogCall.ABORT), nowMs);
        }
    }

    /**
     * Recovers from a failed call of the log.
     *
     * @throws TransactionFailedException if the error handler stops the task; the transaction is being aborted
     */
    public void failed(LogCallFailedException failed, long nowMs) {
        recover(failed.error(), nowMs);
    }

    private void responseTimedOut(LogCall call, long nowMs) {
        awaited = null;
        var timeout = new TimeoutException(
                "no response within request.timeout.ms=" + requestTimeoutMs, writer.lastCommitError());
        recover(new TransactionError(timeout, call), nowMs);
        if (state == COMMIT_BACKOFF) {
            replaceProducer(notBeforeMs); // the commit may still be in flight, and only opening finds out its outcome
        }
    }

    private void recover(TransactionError failure, long nowMs) {
        Throwable error = failure.cause();
        Recovery decided = decide(failure, nowMs);
        switch (decided.action()) {
            case RETRY -> {
                LOG.debug("{} retries in state {}: {}", describe(), state, error.toString());
                notBeforeMs = decided.notBeforeMs();
                lacksTopic = error instanceof UnknownTopicOrPartitionException;
                moveTo(COMMIT_BACKOFF); // only the calls of a committer are repeated
            }
            case ABORT_AND_REWIND -> {
                notBeforeMs = decided.notBeforeMs();
                if (state == ABORTING) {
                    replaceProducer(decided.notBeforeMs());
                } else if (state != IDLE) {
                    LOG.warn("{} aborts and rewinds: {}", describe(), error.toString());
                    rollBack(nowMs);
                }
            }
            case REINITIALIZE -> {
                LOG.warn("{} reopens its transactional id and rewinds: {}", describe(), error.toString());
                replaceProducer(decided.notBeforeMs());
            }
            case SHUTDOWN_CLIENT, SHUTDOWN_APPLICATION -> {
                if (state == OPEN) {
                    rollBack(nowMs);
                } else if (!isIdle()) {
                    replaceProducer(decided.notBeforeMs());
                }
                throw decided.requiredFailure();
            }
        }
    }

    private Recovery decide(TransactionError error, long nowMs) {
        Recovery decided = recovery.decide(error, LastCommit.positions(lastCommit.offsets()), nowMs);
        counters = counters.failed(decided.category());
        needsProbe |= decided.needsProbe();
        if (RestartRequests.declaresCorrupted(error.cause(), task)) {
            stores.markCorrupted();
        }
        return decided;
    }

    private void replaceProducer(long atMs) {
        becomeIdle();
        notBeforeMs = AT_ONCE;
        opening.reinitialize(atMs);
    }

    private void rewind(long nowMs) {
        becomeIdle();
        opening.rewind(notBeforeMs, nowMs);
    }

    private void becomeIdle() {
        moveTo(IDLE);
        awaited = null;
        workSinceMs = NEVER;
    }

    /**
     * Gives up the writer and discards uncommitted store writes. A transaction that is open on the log is left to be
     * decided when the task is next opened.
     */
    public void close() {
        becomeIdle();
        opening.close();
    }

    private IllegalStateException illegal(String problem) {
        return new IllegalStateException(describe() + " " + problem + " in state " + stateName());
    }

    private String describe() {
        return "the transaction of task " + task;
    }

    /** Receives the result or the error of a call, on the task's thread. */
    private interface Completion<T extends @Nullable Object> {
        void accept(@Nullable T result, @Nullable Throwable error, long nowMs);
    }
}
