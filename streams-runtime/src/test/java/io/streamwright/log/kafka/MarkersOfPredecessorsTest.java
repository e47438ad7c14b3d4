package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.TaskLayout;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.deploy.DeploymentCheck;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.SoleMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.testing.LongRuns;
import io.streamwright.topology.Blueprint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writers that belong to no task, whose last commit in another process has no markers. */
@Tag("broker")
@LongRuns.Only
final class MarkersOfPredecessorsTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int PEER = 2;
    private static final Map<String, String> SETTINGS = Map.of("offsets.topic.num.partitions", "1");
    private static final String POSITIONS = "__streamwright-positions-in";
    private static final String LEDGER = "app-streamwright-replayed";
    private static final String DEPLOYMENT = "app-streamwright-deployment-changelog";
    private static final TopicPartition INPUT = new TopicPartition("in", 0);
    private static final List<TopicPartition> ON_PEER = Stream.of(
                    "in", POSITIONS, LEDGER, DEPLOYMENT, "__consumer_offsets")
            .map(topic -> new TopicPartition(topic, 0))
            .toList();

    @Test
    void markersWereSkippedInEveryPartition_successorsWriteThem() {
        try (KafkaBroker broker = KafkaBroker.start(SETTINGS);
                Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address()));
                EngineLog earlier = LogProviders.open(broker.address(), Map.of());
                EngineLog log = LogProviders.open(broker.address(), Map.of())) {
            // These create the transaction log, before the peer could get a part of it.
            TransactionalWriter copier = earlier.openWriter(new WriterOptions("copier", LONG, LONG));

            TransactionalWriter start = earlier.openWriter(new WriterOptions(DEPLOYMENT, LONG, LONG));
            try (KafkaBroker peer = broker.startPeer(PEER, SETTINGS)) {
                KafkaFailures.await(admin.createTopics(ON_PEER.stream()
                                .map(partition -> new NewTopic(partition.topic(), Map.of(0, List.of(PEER))))
                                .toList())
                        .all());
                await().atMost(LONG).ignoreExceptions().until(() -> blocked(log).isEmpty());
                try (TransactionalWriter first = log.openWriter(new WriterOptions("app-reset", LONG, LONG))) {
                    send(first, List.of(), Optional.of("app")); // the successor remembers only this transaction
                    first.commit().join();
                }
                TransactionalWriter command = earlier.openWriter(new WriterOptions("app-reset", LONG, LONG));
                send(command, List.of("in", LEDGER, DEPLOYMENT), Optional.of("app"));
                send(copier, List.of("in", POSITIONS), Optional.of("copier"));
                send(start, List.of(DEPLOYMENT), Optional.empty());
                peer.stop();
                List.of(copier, command, start)
                        .forEach(writer -> writer.commit().join());
                peer.start();
                await().atMost(LONG).ignoreExceptions().until(() -> blocked(log).equals(ON_PEER));

                new ApplicationLog("app", log).openWriter().close();
                try (var writer = TopicWriter.open(
                        broker.address(), "in", new StringSerializer(), new StringSerializer(), "copier")) {
                    assertThat(blocked(log)).containsExactly(new TopicPartition(DEPLOYMENT, 0));
                    assertThat(writer.committedPosition()).contains("line 7");
                }
                long endOffset = endOfDeployment(log);
                recordDeployment(log, broker.address());

                assertThat(endOfDeployment(log) - endOffset)
                        .as(
                                "the missing marker, the guard, the records of the store, graph, outputs and topics, and their marker")
                        .isEqualTo(7);
                assertThat(blocked(log)).isEmpty();
            }
        }
    }

    private static void recordDeployment(EngineLog log, String address) {
        var config = new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", address));
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count();
        Blueprint topology = builder.build().blueprint(config);
        TaskLayout layout = LayoutResolver.resolve(
                topology, "app", new TopicSetup(log, false, 1), InternalTopicSettings.of(config));
        var check = new DeploymentCheck(topology, layout, config, log, Clock.system());
        check.verify();
        check.record();
    }

    private static void send(TransactionalWriter writer, List<String> topics, Optional<String> group) {
        writer.begin();
        topics.forEach(topic -> writer.append(
                new TopicPartition(topic, 0), System.currentTimeMillis(), new byte[1], null, LogRecord.NO_HEADERS));
        group.ifPresent(
                id -> writer.addOffsets(Map.of(INPUT, new OffsetAndMetadata(0, "line 7")), new NoMember(id, "", -1)));
        writer.flush().join();
    }

    private static long endOfDeployment(EngineLog log) {
        return log.topics().endOffsets(ON_PEER).get(new TopicPartition(DEPLOYMENT, 0));
    }

    private static List<TopicPartition> blocked(EngineLog log) {
        Map<TopicPartition, Long> ends = log.topics().endOffsets(ON_PEER);
        Map<TopicPartition, Long> stable = log.topics().stableOffsets(ON_PEER);
        return ON_PEER.stream()
                .filter(partition -> stable.get(partition) < ends.get(partition))
                .toList();
    }

    private record NoMember(String groupId, String memberId, int generation) implements SoleMembership {
        @Override
        public void close() {}
    }
}
