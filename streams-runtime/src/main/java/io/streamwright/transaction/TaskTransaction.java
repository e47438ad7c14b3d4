package io.streamwright.transaction;

import static io.streamwright.transaction.TransactionState.ABORTING;
import static io.streamwright.transaction.TransactionState.ABORT_BACKOFF;
import static io.streamwright.transaction.TransactionState.BEGINNING;
import static io.streamwright.transaction.TransactionState.CLOSED;
import static io.streamwright.transaction.TransactionState.COMMITTING;
import static io.streamwright.transaction.TransactionState.COMMIT_BACKOFF;
import static io.streamwright.transaction.TransactionState.IDLE;
import static io.streamwright.transaction.TransactionState.OPEN;
import static io.streamwright.transaction.TransactionState.OPENING;
import static io.streamwright.transaction.TransactionState.REINITIALIZING;
import static io.streamwright.transaction.TransactionState.RESTORING;
import static io.streamwright.transaction.TransactionState.REWINDING;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.streamwright.errors.TransactionErrorResponse.Action;
import io.streamwright.log.CommitResult;
import io.streamwright.log.LogErrors;
import io.streamwright.log.RecordRejectedException;
import io.streamwright.loop.LastSteps;
import io.streamwright.store.RestoreProcess;
import io.streamwright.store.TaskStores;
import io.streamwright.store.changelog.ListenerFailedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the transactions that cover the input offsets, store writes and output of one task.
 *
 * <p>{@link TransactionState} lists the states and legal transitions. Time drives them in {@link #step}, results of
 * asynchronous calls in the methods named {@code ...Completed}, and errors in {@link #recover}.
 *
 * <p>While a commit is in flight, the next transaction runs in memory: the task buffers its output, and the stores keep
 * its writes apart from the committing ones. The producer begins that transaction when the commit has succeeded. Every
 * other outcome rolls the task back to its last commit, which discards it.
 *
 * <p>Confined to the task's thread. Times are milliseconds of a monotonic clock.
 */
public final class TaskTransaction {
    private static final Logger LOG = LoggerFactory.getLogger(TaskTransaction.class);
    private static final long AT_ONCE = Long.MIN_VALUE;
    private static final long NEVER = Long.MAX_VALUE;

    private final TransactionResources resources;
    private final TaskStores stores;
    private final TransactionParticipant participant;
    private final RecoveryPolicy recovery;
    private final TransactionWriter writer;

    private TransactionState state = REINITIALIZING;
    private Map<TopicPartition, OffsetAndMetadata> committed = Map.of();
    private TransactionCounters counters = TransactionCounters.NONE;

    /** When the last commit or abort was sent to the log. */
    private long calledAtMs;

    /**
     * The monotonic time of the oldest uncommitted work that no commit in flight covers; {@link #NEVER} if there is
     * none.
     */
    private long workSinceMs = NEVER;

    /** The end of the backoff after the last error. */
    private long notBeforeMs = AT_ONCE;

    /**
     * Input offsets of the committing transaction, until its outcome is known. Null during {@link #commitOutputOnly}.
     */
    private @Nullable Map<TopicPartition, OffsetAndMetadata> undecided;

    private @Nullable RestoreProcess restore;
    private int failedOpenings;

    /**
     * Creates an instance whose transactional producer is not initialized yet: call {@link #step} until {@link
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
        this.resources = resources;
        this.stores = stores;
        this.participant = participant;
        this.writer = new TransactionWriter(resources, events);
        this.recovery = new RecoveryPolicy(resources.task(), resources.writer().transactionalId(), resources.errors());
    }

    /**
     * Returns whether a transaction is open or can begin, because no producer initialization, restore, commit or abort
     * is under way.
     */
    public boolean isReady() {
        return state == IDLE || state == OPEN;
    }

    /** Returns whether all work is committed. */
    public boolean isIdle() {
        return state == IDLE;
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
        return notBeforeMs;
    }

    /** Returns when the work for the next commit started; {@link Long#MAX_VALUE} if there is none. */
    public long workSinceMs() {
        return workSinceMs;
    }

    public TransactionState state() {
        return state;
    }

    /** Returns when the last commit or abort was sent. */
    public long calledAtMs() {
        return calledAtMs;
    }

    /** Returns the input offsets of the last commit. */
    public Map<TopicPartition, OffsetAndMetadata> committed() {
        return committed;
    }

    public TransactionCounters counters() {
        return counters;
    }

    /**
     * Returns whether a closing task should keep waiting, because a commit or abort is in flight, or a failed begin,
     * commit or abort will be retried by {@code latestMs}. A running producer initialization counts too, because it
     * could fence the instance that takes over the task.
     */
    public boolean isEndingBy(long latestMs) {
        return switch (state) {
            case OPENING, COMMITTING, ABORTING -> true;
            case COMMIT_BACKOFF, ABORT_BACKOFF, BEGINNING -> notBeforeMs <= latestMs;
            case REINITIALIZING, RESTORING, REWINDING, IDLE, OPEN, CLOSED -> false;
        };
    }

    /**
     * Returns the monotonic time at which {@link #step} must next be called, such as the end of a backoff or of a
     * request timeout; {@link Long#MAX_VALUE} if the transaction only waits for records or for a response.
     */
    public long nextStepMs() {
        return switch (state) {
            case REINITIALIZING, COMMIT_BACKOFF, ABORT_BACKOFF, BEGINNING -> notBeforeMs;
            case RESTORING -> requireNonNull(restore).isWaiting() ? NEVER : AT_ONCE;
            case COMMITTING, ABORTING -> calledAtMs + resources.errors().requestTimeoutMs();
            case OPENING, REWINDING, IDLE, OPEN, CLOSED -> NEVER;
        };
    }

    /**
     * Continues opening or restoring, retries a call after its backoff, or handles a response timeout. Returns whether
     * any of these was due.
     *
     * @throws TransactionFailedException if the error handler stops the task
     * @throws RuntimeException from the task, when it returns to its last commit or appends its buffered output
     */
    public boolean step(long nowMs) {
        if (nowMs < nextStepMs()) {
            return false;
        }
        switch (state) {
            case REINITIALIZING -> sendOpen(nowMs);
            case RESTORING -> restore(nowMs);
            case BEGINNING -> beginOverlapped(nowMs);
            case COMMIT_BACKOFF -> sendCommit(nowMs);
            case ABORT_BACKOFF -> sendAbort(nowMs);
            case COMMITTING -> responseTimedOut(LogCall.COMMIT, nowMs);
            case ABORTING -> responseTimedOut(LogCall.ABORT, nowMs);
            case OPENING, REWINDING, IDLE, OPEN, CLOSED -> throw illegal("has no step");
        }
        return true;
    }

    private void moveTo(TransactionState next) {
        if (!state.canMoveTo(next)) {
            throw illegal("cannot move to " + next);
        }
        state = next;
    }

    // ---- begin and commit

    /**
     * Starts a transaction unless one is running. While a commit is in flight, it starts in memory only.
     *
     * @throws LogCallFailedException if the log refused; nothing was changed, call {@link #failed}
     */
    public void open(long nowMs) {
        if (state != OPEN && state != COMMITTING) {
            writer.begin();
            begun();
        }
        workSinceMs = Math.min(workSinceMs, nowMs);
    }

    private void beginOverlapped(long nowMs) {
        try {
            writer.begin();
        } catch (LogCallFailedException e) {
            failed(e, nowMs);
            return;
        }
        begun();
    }

    private void begun() {
        moveTo(OPEN);
        participant.releaseOutput();
    }

    /**
     * Adds an output record, as {@link TransactionalWriter#append} does.
     *
     * @throws LogCallFailedException if the log refused it
     */
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        if (state != OPEN) {
            throw illegal("takes no output");
        }
        writer.append(partition, timestamp, key, value, headers);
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
        if (!offsets.equals(committed)) { // an idle task leaves no trace on the log
            writer.addOffsets(offsets);
        }
        stores.seal();
        participant.sealed(positions(offsets));
        undecided = offsets;
        workSinceMs = NEVER;
        sendCommit(nowMs);
    }

    /**
     * Writes the stores' changes to their changelogs in the open transaction. A changelog record cannot be left out, so
     * a rejection is rethrown as an abortable error, which starts the search for the input record that caused it.
     */
    private void writeChangelogs() {
        try {
            stores.writeChanges(this::append);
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
     * @param writes writes the output by calling {@link #append}
     * @throws LogCallFailedException if the log refused a write: call {@link #failed}
     */
    public void commitOutputOnly(Runnable writes, long nowMs) {
        open(nowMs);
        writes.run();
        workSinceMs = NEVER;
        sendCommit(nowMs);
    }

    private void sendCommit(long nowMs) {
        moveTo(COMMITTING);
        calledAtMs = nowMs;
        writer.commit(this::commitCompleted);
    }

    private void commitCompleted(@Nullable CommitResult result, @Nullable Throwable error, long nowMs) {
        if (result == null) {
            recover(causeOf(error), LogCall.COMMIT, nowMs);
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> offsets = undecided;
        undecided = null;
        if (offsets == null || !result.nextOffsets().isEmpty() || !offsets.equals(committed)) {
            counters = counters.committed(new TransactionCounters.Commit(nowMs, nowMs - calledAtMs));
        }
        if (offsets != null) {
            try {
                apply(offsets, result.nextOffsets());
            } catch (Throwable e) {
                // The log has committed regardless, so the stores must catch up from their changelogs.
                replaceProducer(nowMs + recovery.backoffMs());
                throw e;
            }
        }
        if (workSinceMs == NEVER) {
            moveTo(IDLE);
        } else {
            moveTo(BEGINNING);
            beginOverlapped(nowMs);
        }
    }

    /**
     * Applies a successful commit locally: its store writes and input {@code offsets} become the state that a rollback
     * returns to.
     *
     * @param written the next offset in each partition that the transaction wrote, from which the stores take their
     *     changelog positions
     */
    private void apply(Map<TopicPartition, OffsetAndMetadata> offsets, Map<TopicPartition, Long> written) {
        Map<TopicPartition, Long> positions = positions(offsets);
        positions.putAll(written);
        stores.commit(positions(offsets), positions);
        committed = offsets;
        recovery.progressed();
        participant.committed();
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
            case OPEN, BEGINNING -> rollBack(nowMs);
            case IDLE -> rewind(nowMs);
            case COMMITTING, COMMIT_BACKOFF -> throw illegal("cannot abort");
            case REINITIALIZING, OPENING, RESTORING, REWINDING, ABORTING, ABORT_BACKOFF, CLOSED -> {}
        }
    }

    private void rollBack(long nowMs) {
        counters = counters.aborted();
        undecided = null;
        if (state == BEGINNING) {
            rewind(nowMs); // the log has not seen this transaction
        } else {
            sendAbort(nowMs);
        }
    }

    private void sendAbort(long nowMs) {
        moveTo(ABORTING);
        calledAtMs = nowMs;
        writer.abort((nothing, error, completedMs) -> abortCompleted(error, completedMs));
    }

    private void abortCompleted(@Nullable Throwable error, long nowMs) {
        if (error == null) {
            rewind(nowMs);
        } else {
            recover(error, LogCall.ABORT, nowMs);
        }
    }

    /**
     * Recovers from a failed call of the log.
     *
     * @throws TransactionFailedException if the error handler stops the task; the transaction is being aborted
     */
    public void failed(LogCallFailedException failed, long nowMs) {
        recover(failed.failure(), failed.call(), nowMs);
    }

    /**
     * Recovers from a transaction that has been open for longer than the transaction timeout.
     *
     * @throws TransactionFailedException if the error handler stops the task; the transaction is being aborted
     */
    public void tooOld(TimeoutException error, long nowMs) {
        recover(error, LogCall.TIME_OUT, nowMs);
    }

    private void responseTimedOut(LogCall call, long nowMs) {
        writer.forgetCall();
        recover(
                new TimeoutException("no response within request.timeout.ms="
                        + resources.errors().requestTimeoutMs()),
                call,
                nowMs);
        if (state == COMMIT_BACKOFF || state == ABORT_BACKOFF) {
            if (state == COMMIT_BACKOFF) {
                participant.shrink();
            }
            // The call may still be in flight, so the same producer cannot repeat it.
            replaceProducer(nowMs);
        }
    }

    private void recover(Throwable error, LogCall call, long nowMs) {
        boolean timedOut = isTimeout(error); // before the handler, which may take long itself

        Recovery decided = decide(error, call, nowMs);
        switch (decided.action()) {
            case RETRY -> {
                LOG.debug("{} retries in state {}: {}", describe(), state, error.toString());
                notBeforeMs = decided.notBeforeMs();
                if (call != LogCall.BEGIN) {
                    moveTo(call == LogCall.COMMIT ? COMMIT_BACKOFF : ABORT_BACKOFF);
                }
            }
            case ABORT_AND_REWIND -> {
                notBeforeMs = decided.notBeforeMs();
                if (state == ABORTING) {
                    replaceProducer(decided.notBeforeMs());
                } else if (state != IDLE) {
                    LOG.warn("{} aborts and rewinds: {}", describe(), error.toString());
                    narrow(error, timedOut, decided, nowMs);
                    rollBack(nowMs);
                }
            }
            case REINITIALIZE -> {
                LOG.warn("{} reopens its transactional id and rewinds: {}", describe(), error.toString());
                // A broker fences the producer of a transaction that has timed out.
                if ((state == OPEN || state == COMMITTING) && timedOut && participant.shrink()) {
                    recovery.narrowed();
                }
                replaceProducer(decided.notBeforeMs());
            }
            case SHUTDOWN_CLIENT, SHUTDOWN_APPLICATION -> {
                if (state == OPEN || state == BEGINNING) {
                    rollBack(nowMs);
                } else if (state != IDLE) {
                    replaceProducer(decided.notBeforeMs());
                }
                throw decided.requiredFailure();
            }
        }
    }

    private Recovery decide(Throwable error, LogCall call, long nowMs) {
        Recovery decided = recovery.decide(error, call, positions(committed), nowMs);
        counters = counters.failed(decided.category());
        return decided;
    }

    /**
     * Asks the task to make the retry of a failed transaction smaller: to fit the timeout if {@code timedOut}, and
     * otherwise to isolate a poison record. A timeout is never blamed on a record.
     *
     * @param decided the chosen recovery; a smaller retry skips its backoff unless the error handler specified one
     */
    private void narrow(Throwable error, boolean timedOut, Recovery decided, long nowMs) {
        boolean narrowed =
                timedOut ? participant.shrink() : decided.mayBeCausedByRecord(error) && participant.narrow(error);
        if (narrowed) {
            recovery.narrowed();
            notBeforeMs = decided.hasExplicitBackoff() ? decided.notBeforeMs() : nowMs;
        }
    }

    /** Returns whether the transaction is too old, or its producer has run out of time to retry a write. */
    private boolean isTimeout(Throwable error) {
        return participant.isOverdue()
                || (error instanceof TransactionAbortableException && error.getCause() instanceof RetriableException);
    }

    private void replaceProducer(long atMs) {
        writer.abandon();
        moveTo(REINITIALIZING);
        notBeforeMs = atMs;
    }

    // ---- open, restore and rewind

    private void sendOpen(long nowMs) {
        moveTo(OPENING);
        writer.open(participant.inputs(), this::openCompleted).ifPresent(response -> response.deliver(nowMs));
    }

    private void openCompleted(
            @Nullable Map<TopicPartition, OffsetAndMetadata> offsets, @Nullable Throwable error, long nowMs) {
        counters = writer.takeOpened() ? counters.reinitialized() : counters;
        if (offsets == null) {
            openFailed(causeOf(error), LogCall.OPEN, nowMs);
            return;
        }
        try {
            resolveUndecided(offsets);
            if (stores.needsRebuild()) {
                participant.closeProcessors();
                stores.rebuild();
            }

            stores.view().catchUpTo(positions(offsets));
            restore = resources.restorer().start(stores, participant.prepareRewind(offsets));
            moveTo(RESTORING);
        } catch (Throwable e) {
            openFailed(e, LogCall.OPEN, nowMs);
        }
    }

    /**
     * Finds out whether a commit of unknown outcome took effect, by comparing its input offsets with the group's
     * committed {@code offsets}, and applies or discards its store writes accordingly.
     */
    private void resolveUndecided(Map<TopicPartition, OffsetAndMetadata> offsets) {
        boolean tookEffect = offsets.equals(undecided) && !offsets.equals(committed);
        undecided = null; // if applying fails, the stores catch up from their changelogs
        if (tookEffect) {
            // Its changelog offsets are unknown, so the positions stay and the restore reads its records again.
            apply(offsets, stores.changelogPositions());
            LOG.info("{} commit without a response had taken effect", describe());
        }
        stores.rollback();
        committed = offsets;
    }

    private void openFailed(Throwable error, LogCall call, long nowMs) {
        moveTo(REINITIALIZING);
        Throwables.throwIfInstanceOf(error, Error.class);
        Recovery decided = decide(error, call, nowMs);
        notBeforeMs = decided.notBeforeMs();
        if (decided.action() == Action.REINITIALIZE) {
            writer.abandon();
        }
        if (decided.isShutdown()) {
            throw decided.requiredFailure();
        }
        // One failure is normal: the group may first have to confirm this member.
        failedOpenings++;
        String format = "{} cannot be opened yet, attempt={}: {}";
        if (failedOpenings == 1) {
            LOG.info(format, describe(), failedOpenings, error.toString());
        } else {
            LOG.warn(format, describe(), failedOpenings, error.toString());
        }
    }

    private void restore(long nowMs) {
        try {
            if (!requireNonNull(restore).step()) {
                return;
            }
        } catch (RuntimeException e) {
            if (e instanceof ListenerFailedException || participant.hasFailed(e)) {
                throw e;
            }
            try {
                closeRestore();
            } finally {
                openFailed(e, LogCall.RESTORE, nowMs);
            }
            return;
        }
        failedOpenings = 0;
        closeRestore();
        rewind(nowMs);
        if (state == IDLE) {
            resources.errors().listener().opened(resources.task());
        }
    }

    private void closeRestore() {
        RestoreProcess process = restore;
        restore = null;
        if (process != null) {
            process.close();
        }
    }

    private void rewind(long nowMs) {
        if (state != RESTORING && stores.needsRebuild()) {
            // Custom stores cannot roll back. Opening rebuilds and restores them, with the same producer.
            stores.rollback();
            moveTo(REINITIALIZING);
            return;
        }
        moveTo(REWINDING);
        workSinceMs = NEVER;
        try {
            stores.rollback();
            participant.closeProcessors();
            stores.rollback(); // processors may have written while closing
            participant.rewind(committed);
            moveTo(IDLE);
        } catch (LogCallFailedException e) {
            openFailed(e.failure(), LogCall.OPEN, nowMs);
        } finally {
            if (state == REWINDING) {
                moveTo(REINITIALIZING); // half rewound: a resumed task starts over
            }
        }
    }

    /**
     * Closes the producer and discards uncommitted store writes. An open transaction is left to be aborted by the next
     * producer with the same transactional id.
     */
    public void close() {
        moveTo(CLOSED);
        LastSteps.take(List.of(this::closeRestore, writer::abandon, stores::rollback));
    }

    private static Throwable causeOf(@Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        return cause == null ? new IllegalStateException("the log returned neither a result nor an error") : cause;
    }

    private IllegalStateException illegal(String problem) {
        return new IllegalStateException(describe() + " " + problem + " in state " + state);
    }

    private String describe() {
        return "transaction " + resources.writer().transactionalId();
    }

    private static Map<TopicPartition, Long> positions(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return new HashMap<>(Maps.transformValues(offsets, OffsetAndMetadata::offset));
    }
}
