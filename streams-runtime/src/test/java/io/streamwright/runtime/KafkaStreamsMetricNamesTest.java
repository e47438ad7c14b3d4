package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the metrics of one application on Kafka Streams and here, both at recording level INFO. */
@Tag("broker")
final class KafkaStreamsMetricNamesTest {
    private static final Duration WINDOW = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void sameApplication_hasNineTenthsOfKafkaStreamsMetrics() {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            String theirId = prepare(harness);
            String ourId = prepare(harness);
            try (var streams = new KafkaStreams(onKafkaStreams(theirId), settings(harness, theirId));
                    var app = new StreamsApp(here(ourId), settings(harness, ourId))) {
                streams.start();
                app.start();
                for (String id : List.of(theirId, ourId)) {
                    await().atMost(LONG).until(() -> !harness.read(id + "-out").isEmpty());
                }

                Set<String> theirs = names(streams.metrics());
                Set<String> ours = names(app.metrics());

                select(theirs, name -> !ours.contains(name)).forEach(name -> System.out.println("missing: " + name));
                assertThat(percentFound("all", theirs, ours)).isGreaterThanOrEqualTo(90);
                Set<String> withoutClients = select(theirs, name -> name.startsWith("stream-"));
                assertThat(percentFound("stream-*", withoutClients, ours)).isGreaterThanOrEqualTo(90);
            }
        }
    }

    /** Creates the topics and the input of an application, and returns its id. */
    private static String prepare(AppHarness harness) {
        String id = "names-" + UUID.randomUUID();
        harness.createTopic(id + "-in", 1);
        harness.createTopic(id + "-out", 1);
        long nowMs = System.currentTimeMillis();
        harness.write(
                id + "-in",
                List.of(
                        new ProducerRecord<>(id + "-in", null, nowMs - 2 * WINDOW.toMillis(), "order-1", "alice"),
                        new ProducerRecord<>(id + "-in", null, nowMs, "order-2", "alice")));
        return id;
    }

    private static Properties settings(AppHarness harness, String id) {
        return harness.settings(
                "application.id", id, "processing.guarantee", "exactly_once_v2", "commit.interval.ms", "100");
    }

    private static Topology here(String id) {
        var builder = new StreamsBuilder();
        var orders = builder.<String, String>stream(id + "-in");
        orders.groupByKey().count(Materialized.as("versions"));
        orders.groupBy((order, customer) -> customer, Grouped.keySerde(Serdes.String()))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(WINDOW))
                .count(Materialized.as("counts"))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key())
                .mapValues(count -> count.toString())
                .to(id + "-out");
        return builder.build();
    }

    private static org.apache.kafka.streams.Topology onKafkaStreams(String id) {
        var builder = new org.apache.kafka.streams.StreamsBuilder();
        var orders = builder.<String, String>stream(id + "-in");
        orders.groupByKey().count(org.apache.kafka.streams.kstream.Materialized.as("versions"));
        orders.groupBy(
                        (order, customer) -> customer,
                        org.apache.kafka.streams.kstream.Grouped.keySerde(Serdes.String()))
                .windowedBy(org.apache.kafka.streams.kstream.TimeWindows.ofSizeWithNoGrace(WINDOW))
                .count(org.apache.kafka.streams.kstream.Materialized.as("counts"))
                .suppress(org.apache.kafka.streams.kstream.Suppressed.untilWindowCloses(
                        org.apache.kafka.streams.kstream.Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key())
                .mapValues(count -> count.toString())
                .to(id + "-out");
        return builder.build();
    }

    /** Returns each distinct combination of group, name and tag keys. */
    private static Set<String> names(Map<MetricName, ?> metrics) {
        return metrics.keySet().stream()
                .map(metric -> metric.group() + " " + metric.name() + " "
                        + new TreeSet<>(metric.tags().keySet()))
                .collect(Collectors.toSet());
    }

    private static Set<String> select(Set<String> names, Predicate<String> wanted) {
        return names.stream().filter(wanted).collect(Collectors.toCollection(TreeSet::new));
    }

    private static double percentFound(String scope, Set<String> theirs, Set<String> ours) {
        int found = select(theirs, ours::contains).size();
        double percent = 100.0 * found / theirs.size();
        System.out.printf(
                Locale.ROOT, "%s: %d of %d metrics of Kafka Streams, %.1f %%%n", scope, found, theirs.size(), percent);
        return percent;
    }
}
