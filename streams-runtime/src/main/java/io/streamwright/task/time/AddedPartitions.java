package io.streamwright.task.time;

import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import io.streamwright.log.client.LogAdmin;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Notices input partitions that have no task yet. Their records would be late if watermarks advanced until the
 * application's next look at topic metadata, which can be minutes away.
 *
 * <p>An unnoticed partition does harm only as far as time advances without it. So the topics are described when the
 * clock, or the committed time of a partition, has advanced by {@link #MAX_UNCHECKED_MS}.
 *
 * <p>Guarded by the lock of the {@link UpstreamMonitor}.
 */
final class AddedPartitions {
    private static final long MAX_UNCHECKED_MS = 3_000;
    private static final long MIN_CHECK_INTERVAL_MS = 500;

    /** A rebalance can miss the partitions, because brokers learn of them one by one. */
    private static final long REBALANCE_INTERVAL_MS = 10_000;

    private final LogAdmin topics;
    private final Runnable requestRebalance;

    private Map<String, Integer> counts = Map.of();
    private Map<TopicPartition, Long> checkedTimes = Map.of();
    private long checkedAtMs = Long.MIN_VALUE;
    private long nextRebalanceMs = Long.MIN_VALUE;

    AddedPartitions(LogAdmin topics, Runnable requestRebalance) {
        this.topics = topics;
        this.requestRebalance = requestRebalance;
    }

    /**
     * Returns the source topics that have more partitions than the layout reads, and if there are any requests a rebalance.
     *
     * @param read by source topic, the number of partitions that the layout reads
     * @param times the committed partition times
     */
    Set<String> check(Map<String, Integer> read, Map<TopicPartition, Long> times, long nowMs) {
        if (!read.isEmpty() && isDue(times, nowMs)) {
            counts = topics.partitionCounts(Set.copyOf(read.keySet()));
            checkedTimes = Map.copyOf(times);
            checkedAtMs = nowMs;
        }
        Set<String> grown =
                Set.copyOf(Maps.filterEntries(read, topic -> counts.getOrDefault(topic.getKey(), 0) > topic.getValue())
                        .keySet());
        if (!grown.isEmpty() && nowMs >= nextRebalanceMs) {
            nextRebalanceMs = nowMs + REBALANCE_INTERVAL_MS;
            requestRebalance.run();
        }
        return grown;
    }

    private boolean isDue(Map<TopicPartition, Long> times, long nowMs) {
        long elapsedMs = LongMath.saturatedSubtract(nowMs, checkedAtMs);
        return elapsedMs >= MAX_UNCHECKED_MS
                || (elapsedMs >= MIN_CHECK_INTERVAL_MS
                        && times.entrySet().stream().anyMatch(time -> hasLeapt(time.getKey(), time.getValue())));
    }

    private boolean hasLeapt(TopicPartition partition, long timeMs) {
        return LongMath.saturatedSubtract(timeMs, checkedTimes.getOrDefault(partition, 0L)) >= MAX_UNCHECKED_MS;
    }
}
