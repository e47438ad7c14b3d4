package io.streamwright.inspector;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.jspecify.annotations.Nullable;

/**
 * The counters of one source, processor or sink, summed over the local tasks.
 *
 * @param records the records that it received
 * @param forwarded the records that left it
 * @param busyNanos the estimated time that it spent on records
 * @param drops the records that it dropped, by reason
 */
record OperatorCounts(long records, long forwarded, long busyNanos, Map<String, Long> drops) {
    private static final String GROUP = "stream-processor-node-metrics";

    /** Returns the counters by node name. Reads the values of no other metrics. */
    static Map<String, OperatorCounts> of(Map<MetricName, ? extends Metric> metrics) {
        Map<String, OperatorCounts> operators = new TreeMap<>();
        metrics.forEach((name, metric) -> {
            String node = name.group().equals(GROUP) ? name.tags().get("processor-node-id") : null;
            OperatorCounts part = node == null ? null : partOf(name, metric);
            if (node != null && part != null) {
                operators.merge(node, part, OperatorCounts::plus);
            }
        });
        return operators;
    }

    private static @Nullable OperatorCounts partOf(MetricName name, Metric metric) {
        return switch (name.name()) {
            case "process-total" -> new OperatorCounts(count(metric), 0, 0, Map.of());
            case "forward-total" -> new OperatorCounts(0, count(metric), 0, Map.of());
            case "busy-time-ns-total" -> new OperatorCounts(0, 0, count(metric), Map.of());
            case "operator-drops-total" ->
                new OperatorCounts(0, 0, 0, Map.of(name.tags().getOrDefault("reason", ""), count(metric)));
            default -> null;
        };
    }

    private static long count(Metric metric) {
        return ((Number) metric.metricValue()).longValue();
    }

    private OperatorCounts plus(OperatorCounts other) {
        Map<String, Long> allDrops = new TreeMap<>(drops);
        other.drops.forEach((reason, count) -> allDrops.merge(reason, count, Long::sum));
        return new OperatorCounts(
                records + other.records, forwarded + other.forwarded, busyNanos + other.busyNanos, allDrops);
    }
}
