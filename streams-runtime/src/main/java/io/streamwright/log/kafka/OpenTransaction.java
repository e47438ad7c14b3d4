package io.streamwright.log.kafka;

import io.streamwright.log.CommitResult;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.jspecify.annotations.Nullable;

/**
 * The writer-side state of one transaction.
 *
 * <p>Confined to the writer, except that {@link Destination#onCompletion}, {@link #fail} and {@link #outcomeIsUnknown}
 * use only concurrent fields and may be called from producer and blocking-call threads.
 */
final class OpenTransaction {
    private final Map<TopicPartition, Destination> destinations = new HashMap<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    // Volatile: set by the committing thread, read by the owner.
    private volatile boolean outcomeUnknown;
    private @Nullable Long startNanos;
    /** Completes when all blocking calls queued so far have finished. */
    private CompletableFuture<?> calls = CompletableFuture.completedFuture(null);

    boolean isBegun() {
        return startNanos != null;
    }

    void begun(long nowNanos) {
        startNanos = nowNanos;
    }

    boolean isOlderThan(long nanos, long nowNanos) {
        return startNanos != null && nowNanos - startNanos > nanos;
    }

    /** Returns the partition's record limits and send callback; null before the transaction's first record for it. */
    @Nullable
    Destination destination(TopicPartition partition) {
        return destinations.get(partition);
    }

    Destination addDestination(TopicPartition partition, TopicLimits.Limit limit, Consumer<Exception> onFailure) {
        Destination destination = new Destination(limit, onFailure);
        destinations.put(partition, destination);
        return destination;
    }

    /**
     * Records why the transaction cannot commit. The first reason is kept, unless it is the generic error caused by
     * other invalid records. Failures caused by the transaction's own abort are ignored.
     */
    void fail(RuntimeException reason) {
        if (!(reason instanceof TransactionAbortedException)) {
            failure.accumulateAndGet(
                    reason, (first, next) -> first == null || first.getClass() == KafkaException.class ? next : first);
        }
    }

    @Nullable
    RuntimeException failure() {
        return failure.get();
    }

    void markOutcomeUnknown() {
        outcomeUnknown = true;
    }

    boolean outcomeIsUnknown() {
        return outcomeUnknown;
    }

    CompletableFuture<?> calls() {
        return calls;
    }

    void calls(CompletableFuture<?> withLast) {
        calls = withLast;
    }

    /**
     * Returns the offset after the last record in each written partition. Call it after the commit, when all records
     * are acknowledged.
     */
    CommitResult result() {
        Map<TopicPartition, Long> nextOffsets = new HashMap<>();
        destinations.forEach((partition, destination) -> {
            if (destination.nextOffset.get() >= 0) {
                nextOffsets.put(partition, destination.nextOffset.get());
            }
        });
        return new CommitResult(nextOffsets);
    }

    /** A partition that the transaction writes, and the one callback of all its records. */
    static final class Destination implements Callback {
        private final TopicLimits.Limit limit;
        private final Consumer<Exception> onFailure;

        /** Written only by the producer's thread; negative before the first acknowledgement. */
        private final AtomicLong nextOffset = new AtomicLong(-1);

        private Destination(TopicLimits.Limit limit, Consumer<Exception> onFailure) {
            this.limit = limit;
            this.onFailure = onFailure;
        }

        TopicLimits.Limit limit() {
            return limit;
        }

        @Override
        public void onCompletion(RecordMetadata written, @Nullable Exception failure) {
            if (failure == null) {
                nextOffset.setRelease(Math.max(nextOffset.getPlain(), written.offset() + 1));
            } else {
                onFailure.accept(failure);
            }
        }
    }
}
