package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.Clock;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class AdminRebootstrapTest {
    @Test
    void noBrokerIsReachable_adminClientsDoNotKeepRebootstrapping() {
        var settings = new KafkaLogSettings(
                "127.0.0.1:" + FreePorts.next(), Map.of("admin.request.timeout.ms", 60_000, "client.id", "cut-off"));
        try (var background = new BlockingCalls("test");
                var clients = new KafkaClients(settings, new BuiltInClients(), background, Clock.system());
                var further = new FurtherAdmin(clients, "further", settings.backgroundAdmin())) {
            List<Admin> admins = List.of(clients.admin(), further.get());

            List<String> lines = Warnings.infoOf(
                    AdminMetadataManager.class, captured -> admins.forEach(AdminRebootstrapTest::awaitTimeout));

            assertThat(lines).noneMatch(line -> line.contains("cut-off") && line.contains("Rebootstrapping"));
        }
    }

    private static void awaitTimeout(Admin admin) {
        var response = admin.describeCluster(new DescribeClusterOptions().timeoutMs(500));
        assertThatThrownBy(() -> KafkaFailures.await(response.nodes())).isInstanceOf(TimeoutException.class);
    }

    @Test
    @Tag("broker")
    @LongRuns.Only
    void allKnownBrokersAreGone_adminClientReturnsToTheBootstrapServers() {
        try (KafkaBroker later = KafkaBroker.start(Map.of())) {
            try (EngineLog direct = LogProviders.open(later.address(), Map.of())) {
                direct.topics().create(new TopicSpec("later", 1, Map.of()));
            }
            later.stop();
            try (KafkaBroker first = KafkaBroker.start(Map.of());
                    EngineLog log = LogProviders.open(first.address() + "," + later.address(), Map.of())) {
                assertThat(log.topics().names()).isEmpty();

                first.kill();
                later.start();

                await().atMost(Duration.ofMinutes(2))
                        .ignoreException(TimeoutException.class)
                        .until(() -> log.topics().names().contains("later"));
            }
        }
    }
}
