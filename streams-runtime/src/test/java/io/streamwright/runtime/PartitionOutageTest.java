package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Network.Fault;
import io.streamwright.log.simulated.Network.Request;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Partition.Availability;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two independent counts on a simulated cluster, of which one loses a partition. */
@Tag("slow")
final class PartitionOutageTest {
    private static final long TASK_TIMEOUT_MS = 10_000;
    private static final long INTERVAL_MS = 5_000;

    /** Enough for the three sweeps that repair a marker. */
    private static final long SWEEPS_MS = 25_000;

    /** Makes an outage last several times as long as the default handler's attempts. */
    private static final int INTERVALS = 150;

    private final Properties settings = new Properties();

    @TempDir
    private Path directory;

    private SimulatedApp app;

    @AfterEach
    void close() {
        app.close();
    }

    @ParameterizedTest(name = "{0} is {1}, scope={2}, crashes={3}")
    @CsvSource({
        "struck-out, TOO_FEW_REPLICAS, instance, false",
        "struck-out, SKIPS_MARKERS, instance, true",
        "struck-out, NO_LEADER, task, true",
        "app-struck-changelog, NO_LEADER, instance, true",
        "app-struck-changelog, TOO_FEW_REPLICAS, task, false",
        "struck, NO_LEADER, instance, true"
    })
    void outageOutlastsAllAttempts_otherTaskKeepsCommitting_andBothEndExact(
            String topic, Availability outage, String scope, boolean crashes) {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, scope);
        start();
        partition(topic).become(outage);

        for (int records = 1; records <= INTERVALS; records++) {
            if (crashes && records == 3) {
                crashAndRestart();
            }
            write("struck", 1);
            write("healthy", 1);
            app.runFor(INTERVAL_MS);
            assertThat(lastCount("healthy")).isEqualTo(records);
        }

        assertThat(lastCount("struck")).isZero();
        partition(topic).become(Availability.AVAILABLE);
        app.runUntilQuiet(INTERVAL_MS);
        assertThat(lastCount("struck")).isEqualTo(INTERVALS);
    }

    /** Each round leaves ids in doubt, and together they are more than an instance or a task starts with. */
    @ParameterizedTest(name = "scope={0}, crashes={1}")
    @CsvSource({"instance, false", "instance, true", "task, false", "task, true"})
    void failoversDuringAForeignTransactionInAnUnreadableOutput_commitsGoOn(String scope, boolean crashes) {
        int rounds = 70;
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, scope);
        start();
        Partition output = partition("struck-out");
        app.cluster().forbidDescribingProducers("struck-out");
        app.cluster().holdForeignTransaction(output, 2 * INTERVAL_MS * rounds);

        for (int round = 1; round <= rounds; round++) {
            output.become(Availability.NO_LEADER);
            write("struck", 1);
            app.runFor(1_000);
            output.become(Availability.AVAILABLE);
            if (crashes) {
                crashAndRestart();
            }
            app.runFor(INTERVAL_MS);
            assertThat(output.committed(0, output.endOffset())).hasSize(round);
        }

        app.runFor(rounds * INTERVAL_MS);
        assertThat(lastCount("struck")).isEqualTo(rounds);
    }

    @ParameterizedTest(name = "scope={0}")
    @CsvSource({"instance", "task"})
    void markerSkippedInAnUnreadableOutputBeforeACrash_commitsGoOn_andItsOutcomeIsKept(String scope) {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, scope);
        start();
        Partition output = partition("struck-out");
        app.cluster().forbidDescribingProducers("struck-out");
        app.cluster().network().onNext(Request.COMMIT, sent -> {
            output.become(Availability.SKIPS_MARKERS);
            return Fault.NONE;
        });
        write("struck", 1);
        app.runFor(INTERVAL_MS);

        output.become(Availability.AVAILABLE);
        crashAndRestart();
        write("struck", 1);
        app.runFor(INTERVAL_MS);
        assertThat(output.committed(0, output.endOffset())).hasSize(2);
        assertThat(app.read("struck-out")).isEmpty();

        app.cluster().writeSkippedMarkers();
        assertThat(app.read("struck-out")).extracting(TestRecord::value).containsExactly(1L, 2L);
    }

    @Test
    void noTaskCanCommit_instanceStopsAfterAllAttempts() {
        start();
        for (String input : List.of("struck", "healthy")) {
            partition(input + "-out").become(Availability.NO_LEADER);
            write(input, 1);
        }

        assertThatThrownBy(() -> app.runFor(INTERVALS * INTERVAL_MS)).hasStackTraceContaining("came back 11 times");
    }

    @Test
    void deadLetterLacksItsCommitMarkerAtACrash_nextRunWritesTheMarker() {
        settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, "dead");
        settings.put(
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProcessingExceptionHandler.class);
        start();
        Partition dead = partition("dead");
        app.cluster().beforeEachCommit(any -> dead.become(Availability.SKIPS_MARKERS));
        write("struck", 0);
        app.runFor(INTERVAL_MS);
        assertThat(app.read("dead")).isEmpty();

        dead.become(Availability.AVAILABLE);
        crashAndRestart();
        app.runFor(INTERVAL_MS);

        assertThat(app.read("dead")).extracting(TestRecord::value).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"struck-out", "app-struck-changelog"})
    void markerIsSkippedInATopicThatTheNextVersionDrops_isWritten(String topic) {
        start();
        Partition dropped = partition(topic);
        app.cluster().network().onNext(Request.COMMIT, sent -> {
            dropped.become(Availability.SKIPS_MARKERS);
            return Fault.NONE;
        });
        write("struck", 1);
        app.runFor(1_000);
        app.stop(true);
        dropped.become(Availability.AVAILABLE);

        app.deploy(counting("healthy"));
        write("healthy", 1);
        app.runFor(INTERVAL_MS);

        assertThat(dropped.stableOffset()).isEqualTo(dropped.endOffset());
        assertThat(dropped.committed(0, dropped.endOffset())).hasSize(1);
    }

    /** The second input's task has the higher number. In the next version, task 0_0 waits for the offsets of task 1_0. */
    @ParameterizedTest(name = "scope={0}, then {1}")
    @CsvSource({"task, task", "task, instance", "instance, task"})
    void markerOfOffsetsIsSkippedForAnIdThatTheNextVersionLacks_theInputIsReadOn(String scope, String nextScope) {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, scope);
        start();
        Partition offsets = app.cluster().offsetsPartition();
        app.cluster().network().onNext(Request.COMMIT, sent -> {
            offsets.become(Availability.SKIPS_MARKERS);
            return Fault.NONE;
        });
        write("healthy", 1);
        app.runFor(1_000);
        app.stop(true);
        offsets.become(Availability.AVAILABLE);

        app.changeSetting(StreamsConfig.TRANSACTION_SCOPE_CONFIG, nextScope);
        app.deploy(counting("healthy"));
        write("healthy", 1);
        app.runFor(SWEEPS_MS);

        assertThat(app.read("healthy-out")).extracting(TestRecord::value).containsExactly(1L, 2L);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"app-reset, true", "app-eu-reset, false", "app-eu-0_0, false"})
    void markerIsSkippedInTheDeploymentTopic_isWrittenForTheApplicationsCommand_whichIsNotFenced(
            String transactionalId, boolean isWritten) {
        start();
        Partition deployment = app.cluster().partition(DeploymentTopic.partitionOf(app.id()));
        Duration timeout = Duration.ofMinutes(1);
        TransactionalWriter command =
                app.cluster().connect("command").openWriter(new WriterOptions(transactionalId, timeout, timeout));
        app.cluster().network().onNext(Request.COMMIT, sent -> {
            deployment.become(Availability.SKIPS_MARKERS);
            return Fault.NONE;
        });
        commit(command, deployment);
        deployment.become(Availability.AVAILABLE);
        assertThat(deployment.stableOffset()).isLessThan(deployment.endOffset());

        app.runFor(SWEEPS_MS);

        assertThat(deployment.stableOffset() == deployment.endOffset()).isEqualTo(isWritten);
        commit(command, deployment);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"app-0_0", "app-reset"})
    void markerIsSkippedInTheReplayTopic_isWrittenForATaskAndForACommand(String id) {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, "task");
        start();
        String topic = new ReplayTopic(app.id()).name();
        app.createTopic(topic, 1);
        app.stop(true);
        Partition replays = partition(topic);
        Duration timeout = Duration.ofMinutes(1);
        app.cluster().network().onNext(Request.COMMIT, sent -> {
            replays.become(Availability.SKIPS_MARKERS);
            return Fault.NONE;
        });
        commit(app.cluster().connect("writer").openWriter(new WriterOptions(id, timeout, timeout)), replays);
        replays.become(Availability.AVAILABLE);
        assertThat(replays.stableOffset()).isLessThan(replays.endOffset());

        app.start();
        app.runFor(SWEEPS_MS);

        assertThat(replays.committed(0, replays.stableOffset())).hasSize(1);
    }

    @Test
    void skippedMarkerHidesASuppressedUpdate_versionWithoutTheSuppressionIsRefused() {
        start();
        app.stop(false);
        var builder = new StreamsBuilder();
        builder.stream("struck")
                .groupByKey()
                .count(Materialized.as("struck"))
                .suppress(Suppressed.untilTimeLimit(Duration.ofHours(1), Suppressed.BufferConfig.unbounded())
                        .withName("held"))
                .toStream()
                .to("struck-out");
        app.deploy(builder.build());
        app.runFor(INTERVAL_MS);
        Partition buffer = partition("app-held-store-changelog");
        app.cluster().beforeEachCommit(any -> buffer.become(Availability.SKIPS_MARKERS));
        write("struck", 1);
        app.runFor(1_000);
        app.stop(true);
        buffer.become(Availability.AVAILABLE);

        assertThatThrownBy(() -> app.deploy(counting("struck")))
                .hasMessageContaining("store held-store: its changelog has an open transaction");
    }

    private void commit(TransactionalWriter writer, Partition partition) {
        writer.begin();
        writer.append(partition.name(), 1, new byte[] {'?'}, null, LogRecord.NO_HEADERS);
        var commit = writer.commit();
        app.runFor(1_000);
        assertThat(commit).isCompleted();
    }

    private static Topology counting(String... inputs) {
        var builder = new StreamsBuilder();
        for (String input : inputs) {
            builder.<String, Long>stream(input)
                    .mapValues(value -> 1 / value)
                    .groupByKey()
                    .count(Materialized.as(input))
                    .toStream()
                    .to(input + "-out");
        }
        return builder.build();
    }

    private void start() {
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        settings.put(StreamsConfig.TASK_TIMEOUT_MS_CONFIG, TASK_TIMEOUT_MS);
        app = new SimulatedApp(counting("struck", "healthy"), settings, directory, 0);
        List.of("struck", "struck-out", "healthy", "healthy-out", "dead").forEach(topic -> app.createTopic(topic, 1));
        app.start();
        app.runFor(INTERVAL_MS);
    }

    private void crashAndRestart() {
        app.instances().get(0).crash();
        app.instances().get(0).start();
    }

    private Partition partition(String topic) {
        return app.cluster().partition(new TopicPartition(topic, 0));
    }

    private void write(String topic, long value) {
        app.write(List.of(new ProducerRecord<>(topic, null, 1L, "key", value)));
    }

    private long lastCount(String input) {
        return app.read(input + "-out").stream().mapToLong(TestRecord::value).reduce(0, (earlier, later) -> later);
    }
}
