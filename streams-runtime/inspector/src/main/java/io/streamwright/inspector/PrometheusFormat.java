package io.streamwright.inspector;

import com.google.common.base.CharMatcher;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.PrometheusNaming;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Writes numeric metrics in Prometheus' text format, under the names that Micrometer gives to Kafka's metrics. */
final class PrometheusFormat {
    private static final CharMatcher NOT_ALPHANUMERIC = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.inRange('0', '9'))
            .negate()
            .precomputed();

    /** Despite their names, which are those of Kafka Streams, these metrics can fall. */
    private static final Set<String> NOT_COUNTERS =
            Set.of("kafka_stream_task_restore_remaining_records_total", "kafka_stream_task_cache_size_bytes_total");

    /** Endings that Prometheus reserves for histograms and summaries. */
    private static final Pattern RESERVED = Pattern.compile(".*_(count|sum)");

    private PrometheusFormat() {}

    static Response of(List<MetricSample> samples) throws IOException {
        Map<String, Family> families = new TreeMap<>();
        for (MetricSample sample : samples) {
            if (sample.value() instanceof Number number) {
                families.computeIfAbsent(nameOf(sample), name -> new Family(name, helpOf(sample), new HashMap<>()))
                        .values()
                        .putIfAbsent(labelsOf(sample), number.doubleValue());
            }
        }
        PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        // One by one, because the library takes the counter x_total and the gauge x for the same family.
        for (Family family : families.values()) {
            writer.write(text, MetricSnapshots.of(family.snapshot()));
        }
        return Response.of(writer.getContentType(), text.toByteArray());
    }

    private static String nameOf(MetricSample sample) {
        return NOT_ALPHANUMERIC.replaceFrom(
                "kafka_" + sample.group().replace("-metrics", "") + "_" + sample.name(), '_');
    }

    private static String helpOf(MetricSample sample) {
        return sample.description().isBlank() ? sample.name() + " of " + sample.group() : sample.description();
    }

    /** Omits tags without a value, which Prometheus treats as absent. */
    private static Labels labelsOf(MetricSample sample) {
        Map<String, String> labels = new TreeMap<>();
        sample.tags().forEach((tag, value) -> {
            if (value != null && !value.isEmpty()) {
                labels.putIfAbsent(labelName(tag), value);
            }
        });
        return Labels.of(List.copyOf(labels.keySet()), List.copyOf(labels.values()));
    }

    private static String labelName(String tag) {
        String name = NOT_ALPHANUMERIC.replaceFrom(tag, '_');
        return !name.isEmpty() && Character.isLetter(name.charAt(0)) ? name : "m_" + name;
    }

    /** The time series that share a name. */
    private record Family(String name, String help, Map<Labels, Double> values) {
        MetricSnapshot snapshot() {
            // Drops endings such as _total, as Micrometer does; the writer adds that one again to a counter.
            String accepted = PrometheusNaming.sanitizeMetricName(name);
            if (isCounter()) {
                var counter = CounterSnapshot.builder().name(accepted).help(help);
                values.forEach((labels, value) ->
                        counter.dataPoint(new CounterSnapshot.CounterDataPointSnapshot(value, labels, null, 0)));
                return counter.build();
            }
            if (RESERVED.matcher(accepted).matches()) {
                var untyped = UnknownSnapshot.builder().name(accepted).help(help);
                values.forEach((labels, value) ->
                        untyped.dataPoint(new UnknownSnapshot.UnknownDataPointSnapshot(value, labels, null)));
                return untyped.build();
            }
            var gauge = GaugeSnapshot.builder().name(accepted).help(help);
            values.forEach(
                    (labels, value) -> gauge.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value, labels, null)));
            return gauge.build();
        }

        private boolean isCounter() {
            return name.endsWith("_total")
                    && !NOT_COUNTERS.contains(name)
                    && values.values().stream().allMatch(value -> value >= 0);
        }
    }
}
