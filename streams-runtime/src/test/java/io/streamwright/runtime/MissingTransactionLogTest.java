package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("broker")
final class MissingTransactionLogTest {
    private static final String ADVICE = "transaction.state.log.replication.factor=1";

    /** Less than the minute after which the clients' own calls time out. */
    private static final Duration AT_ONCE = Duration.ofSeconds(50);

    @Test
    void oneBrokerWithTheDefaultReplicationFactor_isExplainedAtOnce(@TempDir Path directory) throws Exception {
        Class<?> committer = Class.forName("io.streamwright.transaction.committer.Committer");
        var builder = new StreamsBuilder();
        builder.stream("in").foreach((key, value) -> {});
        try (var broker = KafkaBroker.start(Map.of("transaction.state.log.replication.factor", "3"));
                var harness = new AppHarness(directory, LogProviders.installed(), broker.address())) {
            harness.createTopic("in", 1);

            List<String> warnings = Warnings.of(committer, () -> {
                try (StreamsApp app = harness.app(builder.build(), harness.settings())) {
                    app.start();
                    await().atMost(AT_ONCE)
                            .until(() -> app.status().errors().toString().contains(ADVICE));
                }
            });

            assertThat(warnings).anyMatch(line -> line.contains(ADVICE));
        }
    }
}
