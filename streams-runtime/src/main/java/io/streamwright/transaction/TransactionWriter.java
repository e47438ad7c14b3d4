package io.streamwright.transaction;

import io.streamwright.log.CommitResult;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.TransactionalWriter;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a task's producer, tagging failures with the call and delivering asynchronous results as {@link
 * TransactionEvent}s.
 *
 * <p>Confined to the task's worker, except that a log thread opens the transactional id.
 */
final class TransactionWriter {
    private static final int NEVER = -1;

    private final TransactionResources resources;
    private final Consumer<TransactionEvent> events;
    private long lastCall;
    /** The open or opening producer; null if there is none. */
    private @Nullable CompletableFuture<TransactionalWriter> writer;
    /**
     * Whether {@link #takeOpened} has already returned true for the current producer, so that each initialization is
     * counted once.
     */
    private boolean noted;
    // Volatile: written by the opening thread and the worker, never concurrently.
    /**
     * The group generation in which the producer was last initialized or offsets were last added to a transaction;
     * negative before the first initialization.
     */
    private volatile int usedGeneration = NEVER;

    TransactionWriter(TransactionResources resources, Consumer<TransactionEvent> events) {
        this.resources = resources;
        this.events = events;
    }

    private <T> TransactionEvent response(
            long call, Callback<T> callback, @Nullable T result, @Nullable Throwable error) {
        return nowMs -> {
            if (call == lastCall) {
                callback.completed(result, error, nowMs);
            }
        };
    }

    /** Ignores the response to the pending call. */
    void forgetCall() {
        lastCall++;
    }

    /**
     * Opens the transactional id if necessary, then fetches the committed offsets. Reopening confirms the group
     * membership first, to avoid fencing a new owner of the task.
     *
     * @return the response if it is available immediately; otherwise it arrives as an event
     */
    Optional<TransactionEvent> open(
            Set<TopicPartition> inputs, Callback<Map<TopicPartition, OffsetAndMetadata>> callback) {
        long call = ++lastCall;
        Executor calls = resources.log().blockingCalls();
        CompletableFuture<TransactionalWriter> opened = writer;
        if (opened == null || opened.isCompletedExceptionally()) {
            opened = CompletableFuture.completedFuture(resources.membership()).thenApplyAsync(this::openIn, calls);
            writer = opened;
            noted = false;
        }
        CompletableFuture<TransactionEvent> future = opened.thenApplyAsync(any -> committedOffsets(inputs), calls)
                .handle((offsets, error) -> response(call, callback, offsets, error));
        if (future.isDone()) {
            return Optional.of(future.join());
        }
        var unused = future.thenAccept(events);
        return Optional.empty();
    }

    private Map<TopicPartition, OffsetAndMetadata> committedOffsets(Set<TopicPartition> inputs) {
        return resources.log().topics().committedOffsets(resources.membership().groupId(), inputs);
    }

    private TransactionalWriter openIn(GroupMembership membership) {
        if (usedGeneration != NEVER) {
            membership.confirm(usedGeneration);
        }
        int generation = membership.generation();
        TransactionalWriter opened = resources.log().openWriter(resources.writer());
        usedGeneration = generation;
        return opened;
    }

    /** Returns whether a new producer has been initialized since the last call. */
    boolean takeOpened() {
        boolean taken = !noted && writer != null && writer.isDone() && !writer.isCompletedExceptionally();
        noted |= taken;
        return taken;
    }

    void begin() {
        try {
            current().begin();
        } catch (RuntimeException e) {
            throw new LogCallFailedException(LogCall.BEGIN, e);
        }
    }

    void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        try {
            current().append(partition, timestamp, key, value, headers);
        } catch (RuntimeException e) {
            throw new LogCallFailedException(LogCall.APPEND, e);
        }
    }

    void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets) {
        try {
            GroupMembership membership = resources.membership();
            usedGeneration = membership.generation();
            current().addOffsets(offsets, membership);
        } catch (RuntimeException e) {
            throw new LogCallFailedException(LogCall.ADD_OFFSETS, e);
        }
    }

    /** Starts a commit. Even a synchronous failure goes to the callback. */
    void commit(Callback<CommitResult> callback) {
        long call = ++lastCall;
        CompletableFuture<CommitResult> future;
        try {
            future = current().commit();
        } catch (RuntimeException e) {
            future = CompletableFuture.failedFuture(e);
        }
        var unused = future.whenComplete((result, error) -> events.accept(response(call, callback, result, error)));
    }

    /** Starts an abort. Even a synchronous failure goes to the callback. */
    void abort(Callback<Void> callback) {
        long call = ++lastCall;
        CompletableFuture<@Nullable Void> future;
        try {
            future = current().abort();
        } catch (RuntimeException e) {
            future = CompletableFuture.failedFuture(e);
        }
        var unused = future.whenComplete((nothing, error) -> events.accept(response(call, callback, null, error)));
    }

    /** Discards the producer without waiting. If it is still opening, it is closed afterwards. */
    void abandon() {
        forgetCall();
        CompletableFuture<TransactionalWriter> old = writer;
        writer = null;
        if (old != null) {
            var unused = old.thenAccept(TransactionalWriter::close);
        }
    }

    private TransactionalWriter current() {
        TransactionalWriter current = writer == null ? null : writer.getNow(null);
        if (current == null) {
            throw new IllegalStateException("transaction " + resources.writer().transactionalId() + " is not open");
        }
        return current;
    }

    /** Receives the result or the error of a call, on the worker's thread. */
    interface Callback<T> {
        void completed(@Nullable T result, @Nullable Throwable error, long nowMs);
    }
}
