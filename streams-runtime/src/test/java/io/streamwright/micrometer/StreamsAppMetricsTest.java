package io.streamwright.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StreamsAppMetricsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final String address = "memory:" + UUID.randomUUID();
    private final EngineLog log = LogProviders.installed().open(address, Map.of());
    private final MeterRegistry registry = new SimpleMeterRegistry();

    private StreamsApp app;
    private StreamsAppMetrics binder;

    @BeforeEach
    void bindAndStart(@TempDir Path directory) {
        log.topics().create(new TopicSpec("in", 2, Map.of()));
        try (var writer = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "test")) {
            List.of("a", "b", "c").forEach(key -> writer.write(key, "1", 0));
            writer.commit();
        }
        var builder = new StreamsBuilder();
        var grouped = builder.<String, String>stream("in").groupByKey();
        grouped.count(Materialized.as("totals"));
        grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofHours(1))).count(Materialized.as("hours"));
        var settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                address,
                "state.dir",
                directory.toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        app = new StreamsApp(builder.build(), settings);
        binder = new StreamsAppMetrics(app, Tags.of("service", "orders"), Duration.ofMillis(20));
        binder.bindTo(registry);
        app.start();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> processed() == 3 && threadsWithTasks().size() == 1);
    }

    @AfterEach
    void close() {
        binder.close();
        app.close();
        log.close();
    }

    @Test
    void metersWithOneName_haveTheSameTagKeys() {
        await().atMost(LIMIT)
                .until(() ->
                        registry.find("kafka.stream.state.put.rate").gauges().size() == 4);

        assertThat(registry.find("kafka.stream.state.put.rate").gauges())
                .extracting(gauge ->
                        gauge.getId().getTags().stream().map(Tag::getKey).toList())
                .containsOnly(
                        List.of("rocksdb.state.id", "rocksdb.window.state.id", "service", "task.id", "thread.id"));
        assertThat(registry.find("kafka.stream.state").meters()).as("text").isEmpty();
    }

    @Test
    void taskThatMoves_takesItsMetersAlong() {
        app.addStreamThread();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(threadsWithTasks()).containsOnly("app-worker-1", "app-worker-2"));

        app.removeStreamThread();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(registry.getMeters())
                        .noneMatch(meter -> "app-worker-2".equals(meter.getId().getTag("thread.id"))));
    }

    @Test
    void closingTheBinder_removesAllMeters() {
        binder.close();

        assertThat(registry.getMeters()).isEmpty();
        assertThatThrownBy(() -> binder.bindTo(registry)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closingTheApplication_removesAllMeters() {
        app.close();

        await().atMost(LIMIT).until(() -> registry.getMeters().isEmpty());
    }

    private double processed() {
        return registry.get("kafka.stream.thread.process.total")
                .tags("thread.id", "app-worker-1", "service", "orders")
                .functionCounter()
                .count();
    }

    private Set<String> threadsWithTasks() {
        return registry.find("kafka.stream.task.process.total").meters().stream()
                .map(Meter::getId)
                .map(id -> id.getTag("thread.id"))
                .collect(Collectors.toSet());
    }
}
