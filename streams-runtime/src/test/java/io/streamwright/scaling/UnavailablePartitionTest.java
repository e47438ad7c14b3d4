package io.streamwright.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.runtime.GroupCommitLog;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One output partition of an application under load is unavailable. Only its broker, the third, is ever stopped.
 */
@Tag("broker")
@LongRuns.Only
final class UnavailablePartitionTest {
    private static final int TASKS = LongRuns.choose(16, 64);
    private static final Duration OUTAGE = Duration.ofSeconds(LongRuns.choose(20, 120));
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Set<Integer> HEALTHY =
            Set.copyOf(IntStream.range(1, TASKS).boxed().toList());

    /** A marker that waits for a lost replica holds up all others for its broker, for this long. The default is 30 s. */
    private static final Map<String, String> BROKER_SETTINGS = Map.of("request.timeout.ms", "3000");

    @TempDir
    Path directory;

    private final FaultyLog faults = new FaultyLog();
    private final Fault openings = faults.at(LogCall.OPEN_WRITER).always().watch();
    private final KafkaBroker first = KafkaBroker.start(BROKER_SETTINGS);
    private final CountingApplication application = new CountingApplication(first.address(), "outage");
    private final Admin admin = Admin.create(Map.of("bootstrap.servers", first.address()));
    private final TopicPartition struck = new TopicPartition(application.output(), 0);

    @AfterEach
    void close() {
        admin.close();
        first.close();
    }

    @Test
    void partitionLacksReplicas_thenALeader_thenItsMarkers_otherTasksKeepCommitting_andOutputIsExact()
            throws Exception {
        // Kafka's own topics are created on the first broker, which is thus the coordinator of all ids.
        try (EngineLog log = LogProviders.open(first.address(), Map.of())) {
            log.openWriter(new WriterOptions("any", LONG, LONG)).close();
        }
        try (KafkaBroker second = first.startPeer(2, BROKER_SETTINGS)) {
            createReplicatedTopics();
            try (Load load = new Load(application, TASKS);
                    StreamsApp app = start()) {
                load.awaitShares("only");
                try (KafkaBroker third = first.startPeer(3, BROKER_SETTINGS)) {
                    moveStruckPartitionTo(2, 3);
                    outage("below min.insync.replicas", third, load);

                    // Otherwise the controller would wait for the removed replicas as eligible leaders.
                    load.log().topics().alterConfig(struck.topic(), Map.of("min.insync.replicas", "1"), Set.of());
                    moveStruckPartitionTo(3);
                    outage("without a leader", third, load);

                    skipACommitMarker_thenAbort(third, load);
                    load.finishExactly();
                    assertThat(app.state()).isEqualTo(StreamsApp.State.RUNNING);
                }
            }
        }
    }

    private void createReplicatedTopics() throws Exception {
        admin.createTopics(Stream.of(application.input(), application.output())
                        .map(name -> new NewTopic(name, TASKS, (short) 2).configs(Map.of("min.insync.replicas", "2")))
                        .toList())
                .all()
                .get();
    }

    private StreamsApp start() {
        Properties settings = application.settings("only", directory);
        settings.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, "2");
        var app = new StreamsApp(application.topology("only"), settings, new GroupCommitLog(faults));
        app.start();
        return app;
    }

    private void moveStruckPartitionTo(Integer... brokers) throws Exception {
        admin.alterPartitionReassignments(Map.of(struck, Optional.of(new NewPartitionReassignment(List.of(brokers)))))
                .all()
                .get();
        await().atMost(LONG)
                .until(() ->
                        admin.listPartitionReassignments().reassignments().get().isEmpty());
    }

    private void outage(String kind, KafkaBroker broker, Load load) {
        int openedBefore = openings.fired();
        long startMs = System.currentTimeMillis();
        broker.kill();
        load.awaitCommits(HEALTHY, 10);
        long struckCommits = load.output().commits().get(0);
        while (System.currentTimeMillis() < startMs + OUTAGE.toMillis()) {
            load.awaitCommits(HEALTHY, 1);
        }
        assertThat(load.output().commits().get(0))
                .as("commits of the task that needs it")
                .isEqualTo(struckCommits);
        long endMs = System.currentTimeMillis();
        broker.start();
        load.awaitCommits(Set.of(0), 3);

        System.out.printf(
                "%s for %d s: the longest pause of another task was %d ms; %d producers were replaced%n",
                kind,
                (endMs - startMs) / 1_000,
                load.output().waits().stream()
                        .filter(wait -> wait.task() != 0 && wait.toMs() > startMs && wait.fromMs() < endMs)
                        .mapToLong(CountedOutput.Wait::ms)
                        .max()
                        .orElseThrow(),
                openings.fired() - openedBefore);
    }

    /** The leader goes between the last acknowledgement and the commit. Each id's next transaction there then aborts. */
    private void skipACommitMarker_thenAbort(KafkaBroker broker, Load load) throws InterruptedException {
        Predicate<ProducerRecord<byte[], byte[]>> isStruck =
                record -> record.topic().equals(struck.topic()) && record.partition() == 0;
        long skippedBefore = skippedMarkers();
        Fault stop = faults.at(LogCall.COMMIT).withRecord(isStruck).run(broker::stop);
        stop.awaitFired(LONG);
        await().atMost(LONG).until(() -> skippedMarkers() > skippedBefore);
        load.awaitCommits(HEALTHY, 10);
        Fault aborts = faults.at(LogCall.COMMIT)
                .withRecord(isStruck)
                .times(8)
                .fail(() -> new RebalanceInProgressException("injected"));
        broker.start();
        aborts.awaitFired(8, LONG);
    }

    private long skippedMarkers() {
        return first.countLogLines("are likely deleted already");
    }
}
