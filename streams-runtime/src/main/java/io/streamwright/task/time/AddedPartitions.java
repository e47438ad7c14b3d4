package io.streamwright.task.time;

import com.google.common.collect.Maps;
import io.streamwright.log.LogTopics;
import java.util.Map;
import java.util.Set;

/**
 * Notices input partitions that have no task yet. Their records would be late if watermarks advanced until the
 * application's next look at topic metadata, which can be minutes away.
 *
 * <p>Guarded by the lock of the {@link UpstreamMonitor}.
 */
final class AddedPartitions {
    private static final long CHECK_INTERVAL_MS = 500;

    /** A rebalance can miss the partitions, because brokers learn of them one by one. */
    private static final long REBALANCE_INTERVAL_MS = 10_000;

    private final LogTopics topics;
    private final Runnable requestRebalance;

    private Map<String, Integer> counts = Map.of();
    private long nextCheckMs = Long.MIN_VALUE;
    private long nextRebalanceMs = Long.MIN_VALUE;

    AddedPartitions(LogTopics topics, Runnable requestRebalance) {
        this.topics = topics;
        this.requestRebalance = requestRebalance;
    }

    /**
     * Returns the source topics that have more partitions than the layout reads, and if there are any requests a rebalance.
     *
     * @param unreadable topics that are not to be described
     */
    Set<String> check(WatermarkLayout layout, Set<String> unreadable, long nowMs) {
        Map<String, Integer> read =
                Maps.filterKeys(layout.sourcePartitionCounts(), topic -> !unreadable.contains(topic));
        if (nowMs >= nextCheckMs && !read.isEmpty()) {
            counts = topics.partitionCounts(Set.copyOf(read.keySet()));
            nextCheckMs = nowMs + CHECK_INTERVAL_MS;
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
}
