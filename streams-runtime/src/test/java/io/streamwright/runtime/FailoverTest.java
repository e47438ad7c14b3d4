package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.Peers;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.runtime.group.Failover;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.Warnings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances on a simulated cluster count a steady input. Every test ends with an audit of the counts. */
final class FailoverTest {
    private static final int PARTITIONS = 4;
    private static final int KEYS = 12;
    private static final long ROUND_MS = 250;

    private final Properties settings = new Properties();

    @TempDir
    private Path directory;

    private SimulatedApp app;
    private SimulatedInstance first;
    private SimulatedInstance last;
    private int rounds;

    @AfterEach
    void audit() {
        try (SimulatedApp ending = app) {
            ending.runUntil("all is counted", () -> ending.read("out").size() >= rounds * KEYS);
            ending.runFor(1_000);
            List<Long> counts = LongStream.rangeClosed(1, rounds).boxed().toList();
            assertThat(ending.read("out").stream()
                            .collect(Collectors.groupingBy(
                                    TestRecord::key, Collectors.mapping(TestRecord::value, Collectors.toList())))
                            .values())
                    .hasSize(KEYS)
                    .allMatch(counts::equals);
        }
    }

    @Test
    void instanceCrashes_peerHasItsTasksBeforeTheSessionExpires() {
        start(2);

        assertThat(movesTasksEarlyAfterACrash()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"group.instance.id, pod", "consumer.session.timeout.ms, 60000", "failover.timeout.ms, 0"})
    void userHasChosenHowLongTasksWait_sessionTimeoutApplies(String name, String value) {
        settings.put(name, value);
        start(2);

        assertThat(movesTasksEarlyAfterACrash()).isFalse();
        assertThat(app.cluster().heartbeats(app.id())).isEmpty();
    }

    @Test
    void timeoutIsSetBesideAGroupInstanceId_itApplies() {
        settings.putAll(Map.of("group.instance.id", "pod", "failover.timeout.ms", "2000"));
        start(2);

        assertThat(movesTasksEarlyAfterACrash()).isTrue();
    }

    @Test
    void sourcePatternMatchesTheHeartbeatTopic_noHeartbeatsAreSent() {
        create(2, builder -> builder.stream(Pattern.compile("in|.*beats")));
        app.start();
        work(5_000);

        assertThat(app.cluster().heartbeats(app.id())).isEmpty();
    }

    @Test
    void brokersThrottleInstances_heartbeatsPause_andNoneIsRemoved() {
        start(2);
        int generation = generation();
        for (SimulatedInstance instance : List.of(first, last)) {
            instance.client().throttle(1_000);
            work(3_000);
            instance.client().throttle(0);
        }
        int heartbeats = app.cluster().heartbeats(app.id()).size();

        work(3_000);
        assertThat(app.cluster().heartbeats(app.id())).hasSize(heartbeats);
        assertThat(generation()).isEqualTo(generation);

        app.runFor(60_000);
        assertThat(movesTasksEarlyAfterACrash()).isTrue();
    }

    @Test
    void onePartitionFallsSilent_topicIsLookedUpAgain() {
        start(2);
        app.cluster().heartbeats(app.id()).add(new Peers.Message(1, ByteBuffer.allocate(0)));
        app.cluster().allowHeartbeats(false); // only a look-up notices that

        assertThat(Warnings.of(Failover.class, () -> app.runFor(65_000))).hasSize(2);
    }

    @Test
    void instanceCrashesUnderAnAddedId_peerEndsItsTransaction() {
        start(2);
        String id = CommitterIds.prefix(
                        "app", last.process().membership().instanceId().orElseThrow())
                + 999;
        var writer = last.client().openSharedWriter(new WriterOptions(id, Duration.ofMinutes(10), AppHarness.LONG));
        writer.begin();
        writer.append(new TopicPartition("out", 0), 0, null, null, LogRecord.NO_HEADERS);
        app.runUntil("its record is written", writer.flush()::isDone);
        work(1_000);
        assertThat(app.read("out")).hasSizeLessThan(rounds * KEYS);

        last.crash();
        app.runFor(10_000);

        assertThat(app.read("out")).hasSize(rounds * KEYS);
    }

    @Test
    void singleInstance_sendsNoHeartbeats() {
        start(1);

        assertThat(app.cluster().heartbeats(app.id())).isEmpty();
    }

    @Test
    void aclIsMissing_eachInstanceWarnsOnce_andUsesItWhenGranted() {
        create(2, builder -> builder.stream("in"));
        app.cluster().allowHeartbeats(false);
        app.start();

        assertThat(Warnings.of(Failover.class, () -> app.runFor(150_000))).hasSize(2);

        app.cluster().allowHeartbeats(true);
        app.runFor(60_000);
        assertThat(movesTasksEarlyAfterACrash()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"instance", "task"})
    void workingInstanceIsRemoved_itRejoinsAndGetsTasksAgain(String scope) {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, scope);
        start(2);
        String memberId = last.process().membership().memberId();

        last.client().loseHeartbeats(4_000);
        work(8_000);

        assertThat(last.process().membership().memberId()).isNotEqualTo(memberId);
        assertThat(last.tasks()).hasSize(PARTITIONS / 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"instance", "task"})
    void instanceIsCutOffFromABroker_peerHasItsTasksUntilThatEnds(String scope) {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, scope);
        start(2);

        last.client().cutOff(100_000);
        work(10_000);
        app.runFor(1_000);
        assertThat(app.read("out")).hasSize(rounds * KEYS);

        int generation = generation();
        app.runFor(85_000);
        assertThat(generation()).isEqualTo(generation);

        work(12_000);
        assertThat(last.tasks()).hasSize(PARTITIONS / 2);
    }

    @Test
    void onlyPeerOfAWithdrawnInstanceCrashes_instanceRejoins() {
        start(2);
        last.client().cutOff(25_000);
        work(10_000);
        assertThat(last.tasks()).isEmpty();

        first.crash();
        work(8_000);

        assertThat(last.tasks()).hasSize(PARTITIONS);
    }

    @Test
    void allInstancesAreCutOff_noTaskMoves() {
        start(3);
        int generation = generation();

        app.instances().forEach(instance -> instance.client().cutOff(instance == last ? 18_000 : 16_000));
        work(25_000);

        assertThat(generation()).isEqualTo(generation);
    }

    @Test
    void changelogOfOneInstanceIsUnavailable_noTaskMoves() {
        start(2);
        int generation = generation();
        Partition changelog = app.cluster().partition(new TopicPartition("app-counts-changelog", 0));

        changelog.become(Partition.Availability.NO_LEADER);
        work(15_000);
        changelog.become(Partition.Availability.AVAILABLE);

        assertThat(generation()).isEqualTo(generation);
    }

    private boolean movesTasksEarlyAfterACrash() {
        assertThat(first.tasks()).hasSize(PARTITIONS / 2);
        last.crash();
        work(SimulatedCluster.SESSION_TIMEOUT_MS - 2 * ROUND_MS);
        return first.tasks().size() == PARTITIONS;
    }

    private int generation() {
        return first.process().membership().generation();
    }

    private void start(int instances) {
        create(instances, builder -> builder.stream("in"));
        app.start();
        work(4_000);
    }

    private void create(int instances, Function<StreamsBuilder, KStream<String, Long>> source) {
        var builder = new StreamsBuilder();
        source.apply(builder)
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .to("out");
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        app = new SimulatedApp(builder.build(), settings, directory, 0);
        app.createTopic("in", PARTITIONS);
        app.createTopic("out", 1);
        IntStream.range(1, instances).forEach(any -> app.addInstance());
        first = app.instances().get(0);
        last = app.instances().get(instances - 1);
    }

    private void work(long durationMs) {
        for (long endMs = app.elapsedMs() + durationMs; app.elapsedMs() < endMs; rounds++) {
            app.write(IntStream.range(0, KEYS)
                    .mapToObj(key -> new ProducerRecord<>("in", null, 1L, "key" + key, 1L))
                    .toList());
            app.runFor(ROUND_MS);
        }
    }
}
