package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the requests of an application without input. */
@Tag("broker")
final class IdleOnKafkaTest {
    private final String id = "idle-" + UUID.randomUUID();

    @Test
    void idleApplication_fetchesAFewTimesForEachHeartbeat_andReadsOn(@TempDir Path directory)
            throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.stream(id).to(id + "-out");
        try (var harness = new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address());
                StreamsApp app = harness.app(builder.build(), harness.settings("application.id", id))) {
            harness.createTopic(id, 2);
            harness.createTopic(id + "-out", 1);
            app.start();

            await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                double fetches = total(app, "fetch-total");
                double heartbeats = total(app, "heartbeat-total");
                await().atMost(AppHarness.LONG).until(() -> total(app, "heartbeat-total") >= heartbeats + 2);
                assertThat(total(app, "fetch-total") - fetches).isBetween(1.0, 6.0);
            });

            harness.write(id, "key", "value");
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(harness.read(id + "-out")).containsExactly("key=value@0");
        }
    }

    private static double total(StreamsApp app, String name) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name)
                        && metric.metricName().group().startsWith("consumer-"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }
}
