package io.streamwright.log.kafka;

import com.google.common.hash.HashCode;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;

/**
 * Finds the record that made a broker reject a batch.
 *
 * <p>A record that fails may still be valid, because a producer fails other records with the same exception. When the
 * transaction is retried, each is sent in its own batch. If the broker rejects it again, {@link RecordChecks} rejects it
 * in the next attempt without sending it.
 *
 * <p>One instance serves one transaction. Thread-safe: the producer's I/O thread reports the rejections.
 */
final class RecordValidation {
    /**
     * How many failed records per transaction are remembered, to be resent alone. The rejected batch fails first, so
     * the first failures most likely include the invalid record.
     */
    private static final int MAX_NEW_SUSPECTS = 100;

    private final RecordChecks checks;
    private final AtomicInteger suspects = new AtomicInteger();

    // Volatile: written by the producer's thread.
    private volatile boolean rejectedInTransaction;

    RecordValidation(RecordChecks checks) {
        this.checks = checks;
    }

    /**
     * Returns whether a send failed because its batch had an invalid record. The batch's valid records get a plain
     * exception, which only its text identifies.
     */
    static boolean isRejectedBatch(Exception failure) {
        return isInvalidRecord(failure)
                || (failure.getClass() == KafkaException.class
                        && String.valueOf(failure.getMessage()).contains("part of a batch which had"));
    }

    private static boolean isInvalidRecord(Exception failure) {
        return failure instanceof InvalidRecordException || failure instanceof InvalidTimestampException;
    }

    void batchRejected(String topic) {
        rejectedInTransaction = true;
        checks.batchRejected(topic);
    }

    /**
     * Sends a record and remembers it if it fails. One that failed as invalid in an earlier attempt is sent in its own
     * batch, and this call waits for the broker.
     */
    Future<RecordMetadata> send(
            Producer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record, Callback callback) {
        HashCode fingerprint = RecordChecks.fingerprint(
                record.topic(),
                record.timestamp(),
                record.key(),
                record.value(),
                record.headers().toArray());
        if (!checks.isSuspect(fingerprint)) {
            return producer.send(record, noting(fingerprint, false, callback));
        }
        producer.flush();
        Future<RecordMetadata> sent = producer.send(record, noting(fingerprint, !rejectedInTransaction, callback));
        producer.flush();
        return sent;
    }

    private Callback noting(HashCode fingerprint, boolean alone, Callback next) {
        return (written, failure) -> {
            if (failure == null) {
                checks.accepted(fingerprint);
            } else if (failure instanceof KafkaException reason
                    && isInvalidRecord(reason)
                    && (alone || suspects.incrementAndGet() <= MAX_NEW_SUSPECTS)) {
                checks.rejected(fingerprint, reason, alone);
            }
            next.onCompletion(written, failure);
        };
    }
}
