package io.streamwright.task.time;

import io.streamwright.log.LogTopics;
import java.util.Map;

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

    /** Returns whether a source topic has more partitions than the layout reads, and if so requests a rebalance. */
    boolean check(WatermarkLayout layout, long nowMs) {
        Map<String, Integer> read = layout.sourcePartitionCounts();
        if (nowMs >= nextCheckMs) {
            counts = topics.partitionCounts(read.keySet());
            nextCheckMs = nowMs + CHECK_INTERVAL_MS;
        }
        boolean found =
                read.entrySet().stream().anyMatch(topic -> counts.getOrDefault(topic.getKey(), 0) > topic.getValue());
        if (found && nowMs >= nextRebalanceMs) {
            nextRebalanceMs = nowMs + REBALANCE_INTERVAL_MS;
            requestRebalance.run();
        }
        return found;
    }
}
