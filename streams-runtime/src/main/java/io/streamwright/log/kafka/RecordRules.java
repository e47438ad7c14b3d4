package io.streamwright.log.kafka;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG;

import com.google.common.math.LongMath;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.jspecify.annotations.Nullable;

/**
 * A topic's requirements for keys and timestamps.
 *
 * @param maxBeforeMs how far a timestamp may lie behind the broker's clock
 * @param maxAfterMs how far it may lie ahead
 */
record RecordRules(boolean compacted, long maxBeforeMs, long maxAfterMs) {
    /**
     * The allowance for clock skew: a record whose timestamp exceeds a topic's limit by at most this much is still
     * sent, and the broker decides.
     */
    private static final long CLOCK_TOLERANCE_MS = 60_000;

    /** Derives the key and timestamp requirements from a topic's settings. A missing setting imposes no requirement. */
    static RecordRules of(Map<String, String> settings) {
        return new RecordRules(
                settings.getOrDefault(CLEANUP_POLICY_CONFIG, "").contains(CLEANUP_POLICY_COMPACT),
                timestampLimitMs(settings, MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG),
                timestampLimitMs(settings, MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG));
    }

    private static long timestampLimitMs(Map<String, String> settings, String name) {
        String limit = settings.get(name);
        return limit == null || "LogAppendTime".equals(settings.get(MESSAGE_TIMESTAMP_TYPE_CONFIG))
                ? Long.MAX_VALUE
                : Long.parseLong(limit.strip());
    }

    boolean accepts(byte @Nullable [] key, long timestamp, long nowMs) {
        return (key != null || !compacted) && timestamp >= minTimestamp(nowMs) && timestamp <= maxTimestamp(nowMs);
    }

    long minTimestamp(long nowMs) {
        return Math.max(0, LongMath.saturatedSubtract(nowMs - CLOCK_TOLERANCE_MS, maxBeforeMs));
    }

    long maxTimestamp(long nowMs) {
        return LongMath.saturatedAdd(nowMs + CLOCK_TOLERANCE_MS, maxAfterMs);
    }

    /** Returns the error for a record that is not accepted. */
    KafkaException violation(String topic, byte @Nullable [] key, long timestamp, long nowMs) {
        if (key == null && compacted) {
            return new InvalidRecordException("topic " + topic + " is compacted and accepts no record without a key");
        }
        String limit = timestamp > nowMs
                ? MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG + "=" + maxAfterMs
                : MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG + "=" + maxBeforeMs;
        return new InvalidTimestampException("timestamp " + timestamp + " (" + Instant.ofEpochMilli(timestamp)
                + ") is out of range for topic " + topic + ", which has " + limit);
    }
}
