package io.streamwright.inspector;

import com.google.common.base.CharMatcher;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Writes numeric metrics in Prometheus' text format, under the names that Micrometer gives to Kafka's metrics. */
final class PrometheusFormat {
    private static final CharMatcher NOT_ALPHANUMERIC = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.inRange('0', '9'))
            .negate()
            .precomputed();

    private static final String COUNTER_SUFFIX = "_total";

    /** Despite its name, which is that of Kafka Streams, this metric falls as a restore proceeds. */
    private static final String NOT_A_COUNTER = "kafka_stream_task_restore_remaining_records_total";

    /** Endings that Prometheus reserves for other types than gauges. */
    private static final Pattern RESERVED = Pattern.compile(".*_(total|count|sum|bucket)");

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
            if (isCounter()) {
                var counter = CounterSnapshot.builder()
                        .name(name.substring(0, name.length() - COUNTER_SUFFIX.length()))
                        .help(help);
                values.forEach((labels, value) ->
                        counter.dataPoint(new CounterSnapshot.CounterDataPointSnapshot(value, labels, null, 0)));
                return counter.build();
            }
            if (RESERVED.matcher(name).matches()) {
                var untyped = UnknownSnapshot.builder().name(name).help(help);
                values.forEach((labels, value) ->
                        untyped.dataPoint(new UnknownSnapshot.UnknownDataPointSnapshot(value, labels, null)));
                return untyped.build();
            }
            var gauge = GaugeSnapshot.builder().name(name).help(help);
            values.forEach(
                    (labels, value) -> gauge.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value, labels, null)));
            return gauge.build();
        }

        private boolean isCounter() {
            return name.endsWith(COUNTER_SUFFIX)
                    && !name.equals(NOT_A_COUNTER)
                    && values.values().stream().allMatch(value -> value >= 0);
        }
    }
}
