package io.streamwright.inspector;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The value of a metric at one time.
 *
 * @param value a finite number or text; null if nothing is measured yet
 */
record MetricSample(
        String group,
        String name,
        Map<String, String> tags,
        String description,
        @Nullable Object value) {
    private static final Logger LOG = LoggerFactory.getLogger(MetricSample.class);

    /** Reads all metrics, and returns them ordered by group and name. */
    static List<MetricSample> all(Map<MetricName, ? extends Metric> metrics) {
        List<MetricSample> samples = new ArrayList<>();
        metrics.forEach((name, metric) -> samples.add(
                new MetricSample(name.group(), name.name(), name.tags(), name.description(), read(metric))));
        samples.sort(Comparator.comparing(MetricSample::group).thenComparing(MetricSample::name));
        return samples;
    }

    /** A gauge can be user code, and its failure must not cost the other metrics. */
    private static @Nullable Object read(Metric metric) {
        try {
            Object value = metric.metricValue();
            if (value instanceof Number number) {
                return Double.isFinite(number.doubleValue()) ? number : null;
            }
            return value == null ? null : value.toString();
        } catch (RuntimeException failure) {
            LOG.warn("cannot read the metric {}", metric.metricName(), failure);
            return null;
        }
    }
}
