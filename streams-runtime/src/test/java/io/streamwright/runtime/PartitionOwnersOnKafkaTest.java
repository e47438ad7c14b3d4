package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The description of the consumer group, which {@code kafka-consumer-groups --describe} prints. */
@Tag("broker")
final class PartitionOwnersOnKafkaTest {
    private static final String ID = "partition-owners";

    @TempDir
    private Path directory;

    @Test
    void twoInstances_ownThePartitionsOfTheirTasks_underDifferentClientIds() {
        String address = KafkaBroker.shared().address();
        try (var harness = new AppHarness(directory, LogProviders.installed(), address);
                Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            harness.createTopic(ID + "-in", 2);
            harness.createTopic(ID + "-out", 1);
            harness.write(ID + "-in", "a", "1");
            try (StreamsApp first = start(harness, "first")) {
                try (StreamsApp second = start(harness, "second")) {
                    await().atMost(LONG)
                            .untilAsserted(() -> assertThat(owners(admin))
                                    .containsOnly(
                                            Map.entry(clientId(first) + "-member", inputs(first)),
                                            Map.entry(clientId(second) + "-member", inputs(second)))
                                    .hasSize(2)
                                    .allSatisfy((client, partitions) ->
                                            assertThat(partitions).hasSize(2)));
                }

                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(owners(admin).get(clientId(first) + "-member"))
                                .hasSize(4)
                                .isEqualTo(inputs(first)));
                await().atMost(LONG).until(() -> harness.read(ID + "-out").size() == 1);
                assertThat(first.metrics().keySet())
                        .as("only the workers fetch")
                        .filteredOn(metric -> metric.name().equals("records-lag")
                                && metric.tags().containsKey("client-id"))
                        .isNotEmpty()
                        .noneMatch(metric -> metric.tags().get("client-id").endsWith("-member"));
                assertThat(first.metadataForLocalThreads())
                        .allMatch(thread -> thread.adminClientId().equals(clientId(first) + "-admin"));
            }
        }
    }

    private StreamsApp start(AppHarness harness, String instance) {
        var builder = new StreamsBuilder();
        builder.stream(ID + "-in").repartition().to(ID + "-out");
        var app = new StreamsApp(
                builder.build(),
                harness.settings(
                        "application.id",
                        ID,
                        "state.dir",
                        directory.resolve(instance).toString(),
                        "consumer.heartbeat.interval.ms",
                        "300"));
        app.start();
        return app;
    }

    private static Map<String, Set<TopicPartition>> owners(Admin admin)
            throws InterruptedException, ExecutionException {
        Map<String, Set<TopicPartition>> owners = new HashMap<>();
        for (MemberDescription member :
                admin.describeConsumerGroups(Set.of(ID)).all().get().get(ID).members()) {
            owners.put(member.clientId(), member.assignment().topicPartitions());
        }
        return owners;
    }

    private static String clientId(StreamsApp app) {
        return app.metrics().keySet().stream()
                .filter(metric -> metric.group().equals("stream-metrics"))
                .map(MetricName::tags)
                .findFirst()
                .orElseThrow()
                .get("client-id");
    }

    private static Set<TopicPartition> inputs(StreamsApp app) {
        return app.metadataForLocalThreads().stream()
                .flatMap(thread -> thread.activeTasks().stream())
                .flatMap(task -> task.topicPartitions().stream())
                .collect(Collectors.toSet());
    }
}
