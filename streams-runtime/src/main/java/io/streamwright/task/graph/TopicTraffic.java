package io.streamwright.task.graph;

import io.streamwright.metrics.MetricGroup;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts what one sink writes to each topic (KIP-846). Confined to the task's thread. */
final class TopicTraffic {
    static final String GROUP = "stream-topic-metrics";

    private final Map<String, Counts> byTopic = new HashMap<>();

    private @Nullable MetricGroup sink;
    private @Nullable Counts lastUsed;

    /** Makes the first record for each topic add that topic's metrics to those of the sink. */
    void publishMetrics(MetricGroup node) {
        sink = node;
    }

    void add(String topic, long bytes) {
        Counts counts = lastUsed;
        if (counts == null || !counts.topic.equals(topic)) {
            counts = byTopic.computeIfAbsent(topic, this::register);
            lastUsed = counts;
        }
        counts.records++;
        counts.bytes += bytes;
    }

    private Counts register(String topic) {
        var counts = new Counts(topic);
        if (sink != null) {
            MetricGroup group = sink.child(GROUP, "topic", topic);
            group.total("records-produced", "records written to the topic", () -> counts.records);
            group.total("bytes-produced", "bytes written to the topic", () -> counts.bytes);
        }
        return counts;
    }

    private static final class Counts {
        private final String topic;
        private long records;
        private long bytes;

        Counts(String topic) {
            this.topic = topic;
        }
    }
}
