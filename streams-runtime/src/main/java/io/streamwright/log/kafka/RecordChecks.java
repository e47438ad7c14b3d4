package io.streamwright.log.kafka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.RecordRejectedException;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Rejects invalid records before they reach a producer, where each would abort the transaction.
 *
 * <p>Most are recognized by their size or their topic's {@link RecordRules}. The settings may be unreadable, though,
 * and a broker may validate more. For a while after a broker has rejected a batch, the hashes of records that fail are
 * therefore remembered; {@link RecordValidation} finds the invalid ones among them.
 *
 * <p>Thread-safe: a race at worst repeats a lookup or an attempt.
 */
final class RecordChecks {
    /**
     * Cached topic settings older than this are reloaded before a record is rejected, since they may have been
     * corrected.
     */
    private static final long MAX_SETTINGS_AGE_MS = 1_000;

    /** How long a check serves new transactions. It is small beside the tolerance of {@link RecordRules} for clocks. */
    private static final long CHECK_VALID_MS = 10_000;

    private static final long FINGERPRINTING_MS = Duration.ofMinutes(5).toMillis();
    private static final long REJECTION_VALID_MS = Duration.ofMinutes(1).toMillis();
    private static final int MAX_REJECTIONS = 20_000;

    /** The headers of W3C, B3, Jaeger, OpenTracing and X-Ray contexts. */
    private static final Pattern TRACE_HEADER =
            Pattern.compile("(?i)trace(parent|state)|b3|x-b3-.*|uber-trace-id|ot-tracer-.*|x-amzn-trace-id");

    private final RecordLimits limits;
    private final Clock clock;
    private final Map<TopicPartition, PartitionCheck> checks = new ConcurrentHashMap<>();
    private final Map<String, Long> settingsReadAtMs = new ConcurrentHashMap<>();
    private final Map<String, Long> fingerprintUntilMs = new ConcurrentHashMap<>();
    private final Cache<HashCode, Rejection> rejections = CacheBuilder.newBuilder()
            .maximumSize(MAX_REJECTIONS)
            .expireAfterWrite(Duration.ofMillis(FINGERPRINTING_MS))
            .build();

    /** By topic, the size of the smallest dead letter that a broker has lately rejected as too large. */
    private final Map<String, Long> oversizedBytes = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(FINGERPRINTING_MS))
            .<String, Long>build()
            .asMap();

    RecordChecks(RecordLimits limits, Clock clock) {
        this.limits = limits;
        this.clock = clock;
    }

    /**
     * Returns the check for the records in a partition.
     *
     * @throws UnknownTopicOrPartitionException if the partition does not exist
     */
    PartitionCheck of(TopicPartition partition) {
        PartitionCheck check = checks.get(partition);
        if (check == null || check.isOutdated.get() || Math.abs(clock.nowMs() - check.startMs) > CHECK_VALID_MS) {
            check = new PartitionCheck(partition);
            checks.put(partition, check);
        }
        return check;
    }

    /** Makes the next transaction reload the topic's settings. */
    void forget(String topic) {
        limits.forget(topic);
    }

    /** Starts remembering the failed records of a topic. */
    void batchRejected(String topic) {
        fingerprintUntilMs.put(topic, clock.nowMs() + FINGERPRINTING_MS);
        limits.forget(topic); // last, so that it outdates every check that has missed the change
    }

    /** Rejects a topic's dead letters from this size on, so that their tasks shorten them. */
    void deadLetterTooLarge(String topic, long bytes) {
        oversizedBytes.merge(topic, bytes, Math::min);
        limits.forget(topic); // last, as above
    }

    /** Returns whether an identical record has failed, and may be invalid. */
    boolean isSuspect(HashCode fingerprint) {
        return rejections.getIfPresent(fingerprint) != null;
    }

    /**
     * Remembers that a record failed as invalid.
     *
     * @param alone whether it had a batch of its own, which proves that it is the invalid one
     */
    void rejected(HashCode fingerprint, KafkaException reason, boolean alone) {
        rejections.put(fingerprint, new Rejection(reason, alone, clock.nowMs()));
    }

    void accepted(HashCode fingerprint) {
        rejections.invalidate(fingerprint);
    }

    /**
     * Hashes a record to recognize it when the transaction is retried. Omits the partition, which varies between
     * attempts for a record without a key, and the headers that each attempt writes afresh: the trace context, and the time
     * of a dead letter.
     */
    static HashCode fingerprint(
            String topic, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        Hasher hasher = Hashing.murmur3_128().newHasher();
        hasher.putUnencodedChars(topic).putLong(timestamp);
        FieldBytes.hash(hasher, key);
        FieldBytes.hash(hasher, value);
        for (Header header : headers) {
            if (!TRACE_HEADER.matcher(header.key()).matches() && !header.key().equals(DeadLetterHeaders.TIME)) {
                FieldBytes.hash(hasher.putUnencodedChars(header.key()), header.value());
            }
        }
        return hasher.hash();
    }

    /** Checks the records for a partition, against the limits at its creation. Tasks and writers share it. */
    final class PartitionCheck implements GroupCommitSupport.RecordCheck {
        private final TopicPartition partition;
        private final TopicLimits.Limit limit;

        /** The wall clock at its creation, which saves reading it for each record. */
        private final long startMs = clock.nowMs();

        /** Whether a broker has lately rejected a batch of the topic. */
        final boolean fingerprints;

        private final long oversizedFrom;
        private final AtomicBoolean isOutdated;

        // The bounds within which a record is certainly accepted.
        private final long safeBytes;
        private final long minTimestamp;
        private final long maxTimestamp;
        private final boolean needsKey;

        private PartitionCheck(TopicPartition partition) {
            this.partition = partition;
            this.limit = limits.lookUp(partition);
            this.oversizedFrom = oversizedBytes.getOrDefault(partition.topic(), Long.MAX_VALUE);
            this.fingerprints = startMs < fingerprintUntilMs.getOrDefault(partition.topic(), Long.MIN_VALUE);
            this.isOutdated = limit.isOutdated();
            this.safeBytes =
                    Math.min(limit.maxMessageBytes(), limits.maxRequestBytes()) - (long) RecordSize.BATCH_HEADER;
            this.minTimestamp = limit.rules().minTimestamp(startMs);
            this.maxTimestamp = limit.rules().maxTimestamp(startMs);
            this.needsKey = limit.rules().compacted();
        }

        @Override
        public void check(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
            long _ = checkedSize(timestamp, key, value, headers);
        }

        /** Checks a record, and returns an upper bound for the bytes that it adds to a batch. */
        long checkedSize(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
            if (timestamp < 0) {
                throw new IllegalArgumentException(
                        "negative timestamp " + timestamp + " of a record for partition " + partition);
            }
            long bytes = RecordSize.MAX_FRAMING + (key == null ? 0L : key.length) + (value == null ? 0L : value.length);
            if (bytes > safeBytes || headers.length > 0) {
                bytes = limits.checkedSize(limit, partition, key, value, headers);
            }
            if (bytes >= oversizedFrom && DeadLetterHeaders.areIn(headers)) {
                throw new RecordTooLargeException(
                        "a dead letter takes " + bytes + " bytes, and topic " + partition.topic()
                                + " has rejected one of " + oversizedFrom + ": raise its max.message.bytes");
            }
            if (timestamp < minTimestamp || timestamp > maxTimestamp || (key == null && needsKey)) {
                checkCurrentRules(key, timestamp);
            }
            if (fingerprints) {
                Rejection earlier =
                        rejections.getIfPresent(fingerprint(partition.topic(), timestamp, key, value, headers));
                if (earlier != null && earlier.alone() && startMs - earlier.atMs() < REJECTION_VALID_MS) {
                    throw new RecordRejectedException(earlier.reason());
                }
            }
            return bytes;
        }

        private void checkCurrentRules(byte @Nullable [] key, long timestamp) {
            String topic = partition.topic();
            long nowMs = clock.nowMs();
            if (Math.abs(nowMs - settingsReadAtMs.getOrDefault(topic, 0L)) > MAX_SETTINGS_AGE_MS) {
                limits.forget(topic);
                settingsReadAtMs.put(topic, nowMs);
            }
            RecordRules current = limits.lookUp(partition).rules();
            if (!current.accepts(key, timestamp, nowMs)) {
                throw new RecordRejectedException(current.violation(topic, key, timestamp, nowMs));
            }
        }
    }

    private record Rejection(KafkaException reason, boolean alone, long atMs) {}
}
