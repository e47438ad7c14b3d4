package io.streamwright.log.kafka;

import io.streamwright.log.client.CommitResult;
import io.streamwright.log.kafka.RecordChecks.PartitionCheck;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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
 * <p>Confined to the writer, except that {@link Destination#onCompletion}, {@link #fail}, {@link #validation}, {@link
 * #commitRequested} and {@link #commitUnanswered} may be called from producer and blocking-call threads.
 */
final class OpenTransaction {
    private final TransactionTargets targets = new TransactionTargets();
    private final Map<TopicPartition, Destination> destinations = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private final Queue<Runnable> beforeCommit = new ConcurrentLinkedQueue<>();
    // Volatile: set by the committing thread, read by the owner.
    private volatile @Nullable RuntimeException unansweredCommit;

    private @Nullable Long startNanos;
    private @Nullable RecordValidation validation;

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

    TransactionTargets targets() {
        return targets;
    }

    /** Returns the search for invalid records, which starts when a broker has rejected a batch. */
    synchronized RecordValidation validation(RecordChecks checks) {
        if (validation == null) {
            validation = new RecordValidation(checks);
        }
        return validation;
    }

    Destination addDestination(TopicPartition partition, PartitionCheck check, Consumer<Exception> onFailure) {
        Destination destination = new Destination(check, onFailure);
        destinations.put(partition, destination);
        targets.add(partition);
        return destination;
    }

    /**
     * Records why the transaction cannot commit. The first reason is kept, unless it is a plain {@code KafkaException},
     * which valid records get when their batch has an invalid one. Failures caused by the transaction's own abort are
     * ignored.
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

    void beforeCommit(Runnable action) {
        beforeCommit.add(action);
    }

    /** Call it before the producer is told to commit. */
    void commitRequested() {
        beforeCommit.forEach(Runnable::run);
        targets.commitRequested();
    }

    void commitUnanswered(RuntimeException error) {
        unansweredCommit = error;
    }

    /** Returns the error that has left the outcome of the commit unknown, if any. */
    @Nullable
    RuntimeException unansweredCommit() {
        return unansweredCommit;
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

    /** Returns the number of records that await an acknowledgement, for each partition that has any. */
    Map<TopicPartition, Long> unacknowledged() {
        Map<TopicPartition, Long> counts = new HashMap<>();
        destinations.forEach((partition, destination) -> {
            long count = destination.sent - destination.acknowledged.get();
            if (count > 0) {
                counts.put(partition, count);
            }
        });
        return counts;
    }

    /**
     * The producer callback shared by all of a transaction's records for one partition. It holds the topic's record
     * limits and tracks the last written offset.
     */
    static final class Destination implements Callback {

        private final PartitionCheck check;
        private final Consumer<Exception> onFailure;

        /**
         * The offset after the last acknowledged record in this partition; negative before the first acknowledgement.
         * Written only by the producer's I/O thread.
         */
        private final AtomicLong nextOffset = new AtomicLong(-1);

        /** Written only by the producer's I/O thread. */
        private final AtomicLong acknowledged = new AtomicLong();

        private long sent;

        private Destination(PartitionCheck check, Consumer<Exception> onFailure) {
            this.check = check;

            this.onFailure = onFailure;
        }

        PartitionCheck check() {
            return check;
        }

        void countSent() {
            sent++;
        }

        @Override
        public void onCompletion(RecordMetadata written, @Nullable Exception failure) {
            if (failure == null) {
                nextOffset.setRelease(Math.max(nextOffset.getPlain(), written.offset() + 1));
                acknowledged.setRelease(acknowledged.getPlain() + 1);
            } else {
                onFailure.accept(failure);
            }
        }
    }
}
