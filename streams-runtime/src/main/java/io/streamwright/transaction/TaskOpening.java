package io.streamwright.transaction;

import static io.streamwright.transaction.OpeningState.CLOSED;
import static io.streamwright.transaction.OpeningState.OPENING;
import static io.streamwright.transaction.OpeningState.READY;
import static io.streamwright.transaction.OpeningState.REINITIALIZING;
import static io.streamwright.transaction.OpeningState.RESTORING;
import static io.streamwright.transaction.OpeningState.REWINDING;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import io.streamwright.errors.TransactionErrorResponse.Action;
import io.streamwright.loop.LastSteps;
import io.streamwright.store.RestoreProcess;
import io.streamwright.store.TaskStores;
import io.streamwright.store.changelog.ListenerFailedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a task to its last commit: at the start, after an abort and after the loss of its writer. {@link OpeningState}
 * has the steps.
 *
 * <p>Confined to the task's thread. Times are milliseconds of a monotonic clock.
 */
final class TaskOpening {
    private static final Logger LOG = LoggerFactory.getLogger(TaskOpening.class);

    private static final long AT_ONCE = Long.MIN_VALUE;
    private static final long NEVER = Long.MAX_VALUE;

    private final TransactionResources resources;
    private final TaskStores stores;
    private final TransactionParticipant participant;
    private final TaskWriter writer;
    private final Consumer<TransactionEvent> events;
    private final LastCommit lastCommit;
    private final Decider recovery;

    private OpeningState state = REINITIALIZING;

    /** The end of the backoff after the last error. */
    private long notBeforeMs = AT_ONCE;

    private @Nullable RestoreProcess restore;
    private int failedOpenings;

    /** The call that {@link OpeningState#OPENING} waits for. Responses to earlier ones are ignored. */
    private @Nullable CompletableFuture<?> awaited;

    private boolean isAbandoned = true;
    private int openings;

    TaskOpening(
            TransactionResources resources,
            TaskStores stores,
            TransactionParticipant participant,
            Consumer<TransactionEvent> events,
            LastCommit lastCommit,
            Decider recovery) {
        this.resources = resources;
        this.stores = stores;
        this.participant = participant;
        this.writer = resources.writer();
        this.events = events;
        this.lastCommit = lastCommit;
        this.recovery = recovery;
    }

    OpeningState state() {
        return state;
    }

    long notBeforeMs() {
        return notBeforeMs;
    }

    /** Returns when {@link #step} must be called; {@link Long#MAX_VALUE} if there is nothing to do but wait. */
    long nextStepMs() {
        return switch (state) {
            case REINITIALIZING -> notBeforeMs;
            case RESTORING -> requireNonNull(restore).isWaiting() ? NEVER : AT_ONCE;
            case OPENING, REWINDING, READY, CLOSED -> NEVER;
        };
    }

    void step(long nowMs) {
        if (state == RESTORING) {
            restore(nowMs);
        } else {
            open(nowMs);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a future has only its identity
    private void open(long nowMs) {
        moveTo(OPENING);
        openings += isAbandoned ? 1 : 0;
        isAbandoned = false;
        var call = writer.open(participant.inputs());
        awaited = call;
        TransactionEvent response = atMs -> {
            if (call == awaited) {
                opened(call, atMs);
            }
        };
        if (call.isDone()) {
            response.deliver(nowMs);
        } else {
            var _ = call.whenComplete((_, _) -> events.accept(response));
        }
    }

    /** Returns how often the writer was opened: once at first, and once after each time that it was given up. */
    int openings() {
        return openings;
    }

    private void abandonWriter() {
        awaited = null;
        isAbandoned = true;
        writer.abandon();
    }

    private void moveTo(OpeningState next) {
        if (!state.canMoveTo(next)) {
            throw new IllegalStateException("task " + resources.task() + " cannot move from " + state + " to " + next);
        }
        state = next;
    }

    /** Gives up the writer, and starts over at the given time. */
    void reinitialize(long atMs) {
        abandonWriter();
        moveTo(REINITIALIZING);
        notBeforeMs = atMs;
    }

    private void opened(CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> call, long nowMs) {
        Map<TopicPartition, OffsetAndMetadata> offsets;
        try {
            offsets = call.join();
        } catch (CompletionException e) {
            failed(requireNonNull(e.getCause()), LogCall.OPEN, nowMs);
            return;
        }
        try {
            if (lastCommit.resolve(offsets)) {
                LOG.info("a commit of task {} without a response had taken effect", resources.task());
            }
            if (stores.needsRebuild()) {
                participant.closeProcessors();
                stores.rebuild();
            }
            stores.view().catchUpTo(LastCommit.positions(offsets));
            restore = resources.restorer().start(stores, offsets, participant.prepareRewind(offsets));
            moveTo(RESTORING);
        } catch (Throwable e) {
            failed(e, LogCall.OPEN, nowMs);
        }
    }

    private void failed(Throwable error, LogCall call, long nowMs) {
        moveTo(REINITIALIZING);
        Throwables.throwIfInstanceOf(error, Error.class);
        Recovery decided = recovery.decide(new TransactionError(error, call), nowMs);
        notBeforeMs = decided.notBeforeMs();
        if (decided.action() == Action.REINITIALIZE) {
            abandonWriter();
        }
        if (decided.isShutdown()) {
            throw decided.requiredFailure();
        }
        // One failure is normal: the previous owner's transaction may still be ending.
        failedOpenings++;
        String format = "task {} cannot be opened yet, attempt={}: {}";
        if (failedOpenings == 1) {
            LOG.info(format, resources.task(), failedOpenings, error.toString());
        } else {
            LOG.warn(format, resources.task(), failedOpenings, error.toString());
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
                LogCallFailedException call = LogCallFailedException.in(e);
                failed(call == null ? e : call.failure(), LogCall.RESTORE, nowMs);
            }
            return;
        }
        failedOpenings = 0;
        closeRestore();
        rewind(AT_ONCE, nowMs);
        if (state == READY) {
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

    /** Returns the task to its last commit, with the same writer. If it must be restored, that starts at {@code atMs}. */
    void rewind(long atMs, long nowMs) {
        notBeforeMs = atMs;
        if (state != RESTORING && stores.needsRebuild()) {
            // Custom stores cannot roll back. Opening rebuilds and restores them.
            stores.rollback();
            moveTo(REINITIALIZING);
            return;
        }
        moveTo(REWINDING);
        try {
            stores.rollback();
            participant.closeProcessors();
            stores.rollback(); // processors may have written while closing
            participant.rewind(lastCommit.offsets());
            moveTo(READY);
        } catch (LogCallFailedException e) {
            // A processor that is half initialized may fail to close, which must not hide the category.
            LastSteps.take(List.of(participant::closeProcessors, stores::rollback), e.failure());
            failed(e.failure(), LogCall.OPEN, nowMs);
        } finally {
            if (state == REWINDING) {
                moveTo(REINITIALIZING); // half rewound: a resumed task starts over
            }
        }
    }

    void close() {
        moveTo(CLOSED);
        awaited = null;
        LastSteps.take(List.of(this::closeRestore, writer::close, stores::rollback));
    }

    /** Decides how to recover from a failed call. */
    interface Decider {
        Recovery decide(TransactionError error, long nowMs);
    }
}
