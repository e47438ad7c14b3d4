package io.streamwright.log.embedded.execution;

import io.streamwright.log.CommitResult;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.jspecify.annotations.Nullable;

/**
 * The transaction state shared by a writer and the log's loop.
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

    /** Records a failed write; the first failure is kept. Loop only. */
    void fail(KafkaException cause) {
        // Later requests may have been dropped since, so a retry cannot help: abort and redo the transaction.
        failure.compareAndSet(null, cause instanceof RetriableException ? incomplete(cause) : cause);
    }

    /** Records that a request may not have reached the log; the first failure is kept. Writer only. */
    public void failUnsent(Throwable cause) {
        failure.compareAndSet(null, incomplete(cause));
    }

    private TransactionAbortableException incomplete(Throwable cause) {
        return new TransactionAbortableException(
                "a part of the transaction of " + transactionalId + " was not written: " + cause.getMessage()
                        + ": abort it, then write it anew",
                cause);
    }

    /** Notes that the transaction has records in a partition up to an offset. Loop only. */
    void wrote(TopicPartition partition, long nextOffset) {
        nextOffsets.put(partition, nextOffset);
    }

    CommitResult result() {
        return nextOffsets.isEmpty() ? CommitResult.NOTHING_WRITTEN : new CommitResult(nextOffsets);
    }
}
