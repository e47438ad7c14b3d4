package io.streamwright.log.kafka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.log.RecordRejectedException;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Rejects invalid records before they reach the producer, where each would abort the transaction.
 *
 * <p>Most are recognized by their topic's {@link RecordRules}. The settings may be unreadable, though, and a broker may
 * validate more. After a broker has rejected a batch, the hashes of records that fail are therefore remembered. They
 * may still be valid, because a producer fails other records with the same exception. When the transaction is retried,
 * each is sent in its own batch. If the broker rejects it again, the next attempt rejects it without sending it.
 *
 * <p>Confined to the writing thread. The producer's I/O thread reports rejections, and touches only concurrent fields.
 */
final class RecordValidation {
    /**
     * Cached topic settings older than this are reloaded before a record is rejected, since they may have been
     * corrected.
     */
    private static final long MAX_SETTINGS_AGE_MS = 1_000;

    private static final long FINGERPRINTING_MS = Duration.ofMinutes(5).toMillis();
    private static final long REJECTION_VALID_MS = Duration.ofMinutes(1).toMillis();
    private static final int MAX_REJECTIONS = 20_000;

    /**
     * How many failed records per transaction are remembered, to be resent alone. The rejected batch fails first, so
     * the first failures most likely include the invalid record.
     */
    private static final int MAX_NEW_SUSPECTS = 100;

    private final RecordLimits limits;
    private final Clock clock;
    private final AtomicInteger suspects = new AtomicInteger();
    private final Map<String, Long> settingsReadAtMs = new HashMap<>();
    private final Cache<HashCode, Rejection> rejections =
            CacheBuilder.newBuilder().maximumSize(MAX_REJECTIONS).build();

    /** The wall clock at the start of the transaction, which saves reading it for each record. */
    private long begunAtMs;

    private boolean fingerprinting;

    // Volatile: written by the producer's thread.
    private volatile long fingerprintUntilMs = Long.MIN_VALUE;
    private volatile boolean rejectedInTransaction;

    RecordValidation(RecordLimits limits, Clock clock) {
        this.limits = limits;
        this.clock = clock;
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

    void transactionBegun() {
        begunAtMs = clock.nowMs();
        rejectedInTransaction = false;
        suspects.set(0);
        if (fingerprinting && begunAtMs >= fingerprintUntilMs) {
            rejections.invalidateAll();
        }
        fingerprinting = begunAtMs < fingerprintUntilMs;
    }

    void batchRejected(String topic) {
        rejectedInTransaction = true;
        limits.forget(topic);
        fingerprintUntilMs = clock.nowMs() + FINGERPRINTING_MS;
    }

    /**
     * Checks a record's key and timestamp against its topic's requirements.
     *
     * @param open the current transaction, which fails if the topic's settings cannot be reloaded
     * @param rules the requirements when that transaction first wrote to the partition
     * @throws RecordRejectedException if the record violates both those and the current ones
     */
    void checkRules(
            OpenTransaction open, TopicPartition partition, RecordRules rules, byte @Nullable [] key, long timestamp) {
        if (rules.accepts(key, timestamp, begunAtMs)) {
            return;
        }
        String topic = partition.topic();
        long nowMs = clock.nowMs();
        if (Math.abs(nowMs - settingsReadAtMs.getOrDefault(topic, 0L)) > MAX_SETTINGS_AGE_MS) {
            limits.forget(topic);
            settingsReadAtMs.put(topic, nowMs);
        }
        RecordRules current = limits.lookUp(open, partition).rules();
        if (!current.accepts(key, timestamp, nowMs)) {
            throw new RecordRejectedException(current.violation(topic, key, timestamp, nowMs));
        }
    }

    /**
     * Sends a record. One that failed as invalid in an earlier attempt is sent in its own batch, and this call waits
     * for the broker.
     *
     * @throws RecordRejectedException if the broker has just rejected an identical record
     */
    Future<RecordMetadata> send(
            Producer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record, Callback callback) {
        if (!fingerprinting) {
            return producer.send(record, callback);
        }
        HashCode fingerprint = fingerprint(record);
        Rejection earlier = rejections.getIfPresent(fingerprint);
        if (earlier == null) {
            return producer.send(record, noting(fingerprint, false, callback));
        }
        if (earlier.alone() && begunAtMs - earlier.atMs() < REJECTION_VALID_MS) {
            throw new RecordRejectedException(earlier.reason());
        }
        producer.flush();
        Future<RecordMetadata> sent = producer.send(record, noting(fingerprint, !rejectedInTransaction, callback));
        producer.flush();
        return sent;
    }

    private Callback noting(HashCode fingerprint, boolean alone, Callback next) {
        return (written, failure) -> {
            if (failure == null) {
                rejections.invalidate(fingerprint);
            } else if (failure instanceof KafkaException reason
                    && isInvalidRecord(reason)
                    && (alone || suspects.incrementAndGet() <= MAX_NEW_SUSPECTS)) {
                rejections.put(fingerprint, new Rejection(reason, alone, clock.nowMs()));
            }
            next.onCompletion(written, failure);
        };
    }

    /**
     * Hashes a record to recognize it when the transaction is retried. Omits the partition, which varies between
     * attempts for a record without a key.
     */
    private static HashCode fingerprint(ProducerRecord<byte[], byte[]> record) {
        Hasher hasher = Hashing.murmur3_128().newHasher();
        hasher.putUnencodedChars(record.topic()).putLong(record.timestamp());
        put(hasher, record.key());
        put(hasher, record.value());
        for (Header header : record.headers()) {
            put(hasher.putUnencodedChars(header.key()), header.value());
        }
        return hasher.hash();
    }

    private static void put(Hasher hasher, byte @Nullable [] bytes) {
        if (bytes == null) {
            hasher.putInt(-1);
        } else {
            hasher.putInt(bytes.length).putBytes(bytes);
        }
    }

    private record Rejection(KafkaException reason, boolean alone, long atMs) {}
}
