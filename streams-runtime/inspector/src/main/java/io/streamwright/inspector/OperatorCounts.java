package io.streamwright.inspector;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/**
 * The counters of one source, processor or sink, summed over the local tasks.
 *
 * @param records the records that it received
 * @param drops the records that it dropped, by reason
 */
record OperatorCounts(long records, Map<String, Long> drops) {
    private static final String GROUP = "stream-processor-node-metrics";

    /** Returns the counters by node name. Reads the values of no other metrics. */
    static Map<String, OperatorCounts> of(Map<MetricName, ? extends Metric> metrics) {
        Map<String, OperatorCounts> operators = new TreeMap<>();
        metrics.forEach((name, metric) -> {
            String node = name.group().equals(GROUP) ? name.tags().get("processor-node-id") : null;
            if (node != null && name.name().equals("process-total")) {
                operators.merge(node, new OperatorCounts(count(metric), Map.of()), OperatorCounts::plus);
            } else if (node != null && name.name().equals("operator-drops-total")) {
                Map<String, Long> drops = Map.of(name.tags().getOrDefault("reason", ""), count(metric));
                operators.merge(node, new OperatorCounts(0, drops), OperatorCounts::plus);
            }
        });
        return operators;
    }

    private static long count(Metric metric) {
        return ((Number) metric.metricValue()).longValue();
    }

    private OperatorCounts plus(OperatorCounts other) {
        Map<String, Long> allDrops = new TreeMap<>(drops);
        other.drops.forEach((reason, count) -> allDrops.merge(reason, count, Long::sum));
        return new OperatorCounts(records + other.records, allDrops);
    }
}
