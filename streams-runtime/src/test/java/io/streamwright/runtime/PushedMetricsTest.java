package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.ClientInstanceIds;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.harness.broker.MetricsReceiver;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ids under which a broker that takes the metrics of clients keeps those of an application. */
@Tag("broker")
final class PushedMetricsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    @Test
    void clientsOfAnApplication_haveIds() throws InterruptedException {
        try (KafkaBroker broker = KafkaBroker.start(Map.of("metric.reporters", MetricsReceiver.class.getName()));
                AppHarness harness = new AppHarness(directory, LogProviders.installed(), broker.address())) {
            harness.createTopic("in", 2);
            harness.createTopic("out", 1);
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("in").to("out");
            Properties settings = harness.settings("application.id", "pushing", "group.instance.id", "i");
            try (StreamsApp app = new StreamsApp(builder.build(), settings)) {
                assertThatThrownBy(() -> app.clientInstanceIds(LIMIT))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("CREATED");
                app.start();
                assertThat(app.awaitCaughtUp(LIMIT)).isTrue();

                // Tasks start as soon as one of the producers is open.
                ClientInstanceIds ids = await().atMost(LIMIT)
                        .until(
                                () -> app.clientInstanceIds(LIMIT),
                                found -> found.producerInstanceIds().size() >= 2);

                assertThat(ids.producerInstanceIds()).containsKeys("pushing-i-committer-0", "pushing-i-committer-1");
                assertThat(ids.consumerInstanceIds()).isNotEmpty();
                assertThat(ids.adminInstanceId())
                        .isNotIn(ids.consumerInstanceIds().values())
                        .isNotIn(ids.producerInstanceIds().values());
            }
        }
    }
}
