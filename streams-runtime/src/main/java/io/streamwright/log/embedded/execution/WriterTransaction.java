package io.streamwright.log.embedded.execution;

import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.embedded.coordinator.AddOutcome;
import io.streamwright.log.embedded.coordinator.EndOutcome;
import io.streamwright.log.embedded.group.TxnOffsetOutcome;
import io.streamwright.log.embedded.partition.AppendOutcome;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.loop.Causes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction's first failure and written offsets, shared by its producer and the log's event loop.
 *
 * <p>Both access the failure, which is atomic; only the loop accesses the offsets.
 */
public final class WriterTransaction {
    private final String transactionalId;
    private final ProducerIdentity producer;
    private final Map<TopicPartition, Long> nextOffsets = new HashMap<>();
    private final AtomicReference<@Nullable KafkaException> failure = new AtomicReference<>();

    public WriterTransaction(String transactionalId, ProducerIdentity producer) {
        this.transactionalId = transactionalId;
        this.producer = producer;
    }

    public String transactionalId() {
        return transactionalId;
    }

    public ProducerIdentity producer() {
        return producer;
    }

    /** Returns the failure that prevents a commit; null if there is none so far. */
    public @Nullable KafkaException failure() {
        return failure.get();
    }

    /**
     * Records a failed write, which prevents the commit; the first failure is kept. Called only by the log's event
     * loop.
     */
    void fail(KafkaException cause) {
        // Later requests may have been dropped since, so a retry cannot help: abort and redo the transaction.
        failure.compareAndSet(null, cause instanceof RetriableException ? incomplete(cause) : cause);
    }

    /**
     * Records that a request may not have reached the log, which prevents the commit; the first failure is kept. Called
     * only by the producer's thread.
     */
    public void failUnsent(Throwable cause) {
        failure.compareAndSet(null, incomplete(cause));
    }

    private TransactionAbortableException incomplete(Throwable cause) {
        return LogErrors.abortable(
                "a part of the transaction of " + transactionalId + " was not written: " + Causes.message(cause)
                        + ": abort it, then retry it",
                cause);
    }

    /** Records the offset after the transaction's last record in a partition. Called only by the log's event loop. */
    void wrote(TopicPartition partition, long nextOffset) {
        nextOffsets.put(partition, nextOffset);
    }

    CommitResult result() {
        return nextOffsets.isEmpty() ? CommitResult.NOTHING_WRITTEN : new CommitResult(nextOffsets);
    }

    /** Returns the exception for a response to one of this transaction's requests; null for a success. */
    public @Nullable KafkaException errorOf(AddOutcome outcome) {
        return outcome.error(transactionalId(), producer());
    }

    public @Nullable KafkaException errorOf(EndOutcome outcome) {
        return outcome.error(transactionalId(), producer());
    }

    public @Nullable KafkaException errorOf(AppendOutcome outcome, TopicPartition partition) {
        return outcome.error("batch of " + transactionalId() + " for partition " + partition, producer());
    }

    public @Nullable KafkaException errorOf(TxnOffsetOutcome outcome, String groupId) {
        return outcome.error("offsets of group " + groupId + " in a transaction of " + transactionalId(), producer());
    }

    /**
     * Returns the exception for a failure to add a partition to the transaction before its first batch; null for a
     * success. Like a broker, reports an old producer epoch as invalid rather than as fenced (KIP-588).
     */
    public @Nullable KafkaException errorOfFirstBatch(AddOutcome outcome) {
        KafkaException error = errorOf(outcome);
        return error instanceof ProducerFencedException
                ? new InvalidProducerEpochException(Causes.message(error))
                : error;
    }
}
