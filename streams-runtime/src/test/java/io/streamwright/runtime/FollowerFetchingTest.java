package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores from a follower replica that learns the high watermark up to 15 s after its leader (KIP-392). */
@LongRuns.Only
@Tag("broker")
final class FollowerFetchingTest extends RestoreFixture {

    @Test
    void followerWithAStaleHighWatermark_doesNotEndTheRestore() throws Exception {
        try (KafkaBroker leader = KafkaBroker.start(inRack("a"));
                KafkaBroker follower = leader.startPeer(2, inRack("b"))) {
            connect(leader.address() + "," + follower.address());
            createReplicatedChangelog();
            try (StreamsApp first = app(sum(), "first")) {
                first.start();
                writeOnes(1);
                awaitCaughtUp(first);
                writeOnes(19);
                assertThat(rows(first, STORE)).isEqualTo(Map.of("a", "20"));
            }
            writeOnes(1);

            assertThat(run(sum(), "second", "client.rack", "b")).isEqualTo(Map.of("a", "21"));

            try (StreamsApp global =
                    app(globalTable(changelog.topic()), "global", "client.rack", "b", "application.id", "global")) {
                global.start();
                await().atMost(Duration.ofMinutes(1)).until(global::state, StreamsApp.State.RUNNING::equals);
                assertThat(store(global, STORE).get("a")).isEqualTo("21");
            }
            closeLog();
        }
    }

    private void createReplicatedChangelog() throws Exception {
        try (Admin admin = admin()) {
            await().atMost(AppHarness.LONG)
                    .until(() -> admin.describeCluster().nodes().get().size() == 2);
            NewTopic topic = new NewTopic(changelog.topic(), Map.of(0, List.of(1, 2)));
            admin.createTopics(Set.of(topic.configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get();
        }
    }

    private static Map<String, String> inRack(String rack) {
        return Map.of(
                "broker.rack",
                rack,
                "broker.session.timeout.ms",
                "20000",
                "replica.selector.class",
                "org.apache.kafka.common.replica.RackAwareReplicaSelector",
                "replica.fetch.wait.max.ms",
                "15000");
    }
}
