package io.streamwright.log.embedded.topic;

import io.streamwright.log.TopicSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The retention and compaction rules of a topic. A limit that does not apply is {@link #UNLIMITED}.
 *
 * @param followsEventTime whether records must also be old in event time. Window stores and versioned stores expire
 *     data by stream time, so their changelogs must not expire while the application is stopped
 * @param compaction empty if the topic is not compacted
 */
public record CleanupPolicy(
        long retentionMs, long retentionBytes, boolean followsEventTime, Optional<Compaction> compaction) {
    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final CleanupPolicy KEEP_ALL = new CleanupPolicy(UNLIMITED, UNLIMITED, false, Optional.empty());

    private static final int PERIODS_PER_RETENTION = 10;

    /**
     * The schedule of compaction. There are no segments, but as on a broker new records wait until they amount to
     * {@code segmentBytes} or are {@code segmentMs} old.
     */
    public record Compaction(
            long segmentBytes,
            long segmentMs,
            double minDirtyRatio,
            long minLagMs,
            long maxLagMs,
            long tombstoneRetentionMs) {}

    /**
     * Derives the policy from a topic's retention and compaction settings. Only for a topic whose settings are to be
     * enforced.
     */
    public static CleanupPolicy of(TopicSpec topic) {
        if (TopicSettings.deleting(topic).isEmpty()) {
            return KEEP_ALL;
        }
        Map<String, Object> values = TopicSettings.parse(topic);
        List<?> policies = (List<?>) Objects.requireNonNull(values.get("cleanup.policy"));
        boolean expires = policies.contains("delete");
        boolean compacts = policies.contains("compact");
        Compaction compaction = new Compaction(
                limit(values, "segment.bytes"),
                limit(values, "segment.ms"),
                TopicSettings.number(values, "min.cleanable.dirty.ratio").doubleValue(),
                limit(values, "min.compaction.lag.ms"),
                limit(values, "max.compaction.lag.ms"),
                limit(values, "delete.retention.ms"));
        return new CleanupPolicy(
                expires ? limit(values, "retention.ms") : UNLIMITED,
                expires ? limit(values, "retention.bytes") : UNLIMITED,
                compacts && topic.name().endsWith("-changelog"),
                compacts ? Optional.of(compaction) : Optional.empty());
    }

    private static long limit(Map<String, Object> values, String name) {
        long value = TopicSettings.number(values, name).longValue();
        return value < 0 ? UNLIMITED : value;
    }

    /** Returns by how much the deletion of an expired record may be delayed, to delete more at once. */
    public long expiryPeriodMs() {
        return Math.max(1, retentionMs / PERIODS_PER_RETENTION);
    }
}
