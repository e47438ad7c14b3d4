package io.streamwright.transaction;

import io.streamwright.log.CommitResult;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Calls a task's writer, tagging failures with the call and delivering asynchronous results as {@link
 * TransactionEvent}s.
 *
 * <p>Confined to the task's worker.
 */
final class WriterCalls {
    private final TaskWriter writer;
    private final Consumer<TransactionEvent> events;
    private long lastCall;

    WriterCalls(TaskWriter writer, Consumer<TransactionEvent> events) {
        this.writer = writer;
        this.events = events;
    }

    /** Ignores the response to the pending call. */
    void forgetCall() {
        lastCall++;
    }

    /**
     * Opens the writer.
     *
     * @return the response if it is available immediately; otherwise it arrives as an event
     */
    Optional<TransactionEvent> open(
            Set<TopicPartition> inputs, Callback<Map<TopicPartition, OffsetAndMetadata>> callback) {
        CompletableFuture<TransactionEvent> response = start(() -> writer.open(inputs), callback);
        if (response.isDone()) {
            return Optional.of(response.join());
        }
        var unused = response.thenAccept(events);
        return Optional.empty();
    }

    /** Starts an asynchronous call. Even a synchronous failure goes to the callback. */
    private <T extends @Nullable Object> CompletableFuture<TransactionEvent> start(
            Supplier<CompletableFuture<T>> request, Callback<T> callback) {
        long call = ++lastCall;
        CompletableFuture<T> future;
        try {
            future = request.get();
        } catch (RuntimeException e) {
            future = CompletableFuture.failedFuture(e);
        }
        return future.handle((result, error) -> nowMs -> {
            if (call == lastCall) {
                callback.completed(result, causeOf(error), nowMs);
            }
        });
    }

    private static @Nullable Throwable causeOf(@Nullable Throwable error) {
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }

    void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        try {
            writer.append(partition, timestamp, key, value, headers);
        } catch (RuntimeException e) {
            throw new LogCallFailedException(LogCall.APPEND, e);
        }
    }

    void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, boolean changed) {
        try {
            writer.addOffsets(offsets, changed);
        } catch (RuntimeException e) {
            throw new LogCallFailedException(LogCall.ADD_OFFSETS, e);
        }
    }

    void commit(Callback<CommitResult> callback) {
        var unused = start(writer::commit, callback).thenAccept(events);
    }

    void abort(Callback<@Nullable Void> callback) {
        var unused = start(writer::abort, callback).thenAccept(events);
    }

    void abandon() {
        forgetCall();
        writer.abandon();
    }

    void close() {
        abandon();
        writer.close();
    }

    /** Receives the result or the error of a call, on the worker's thread. */
    interface Callback<T extends @Nullable Object> {
        void completed(@Nullable T result, @Nullable Throwable error, long nowMs);
    }
}
