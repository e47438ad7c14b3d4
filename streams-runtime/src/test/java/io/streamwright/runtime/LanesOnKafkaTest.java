package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.kafka.SlowSends;
import io.streamwright.process.JavaProcess;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sixteen workers copy a backlog in 64 partitions. Their sends are slow, so they get lanes of their own. */
@Tag("broker")
@Timeout(600)
final class LanesOnKafkaTest {
    private static final int PARTITIONS = 64;
    private static final int WORKERS = 16;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final String id = "lanes-" + UUID.randomUUID();
    private final List<Process> processes = new ArrayList<>();
    private final AtomicReference<GroupMembership> membership = new AtomicReference<>();
    private final RecordingErrorHandler handler = new RecordingErrorHandler();

    @TempDir
    private Path directory;

    private AppHarness harness;

    @AfterEach
    void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        harness.close();
    }

    @Test
    void rebalancesUnderLoad_abortNoRecords() {
        int records = LongRuns.choose(100_000, 600_000);
        writeBacklog(KafkaBroker.shared().address(), records);
        var builder = new StreamsBuilder();
        builder.stream(id + "-in").to(id + "-out");

        try (StreamsApp app = start(builder)) {
            await().atMost(LIMIT)
                    .until(() ->
                            !harness.log().topics().lastCommittedOffsets(id).isEmpty());
            int firstGeneration = membership.get().generation();
            await().atMost(LIMIT).until(() -> {
                membership.get().requestRound();
                return unfinishedPartitions().isEmpty();
            });
            assertThat(membership.get().generation()).isGreaterThan(firstGeneration);
            assertThat(app.state().isRunningOrRebalancing()).isTrue();
        }

        assertThat(ids(false)).hasSizeGreaterThan(WORKERS / 2);
        assertThat(handler.told()).isEmpty();
        assertThat(countUncommitted()).isEqualTo(records);
        assertEachRecordIsCopiedOnce(records);
    }

    @Test
    @LongRuns.Only
    void partitionWithoutALeaderStallsATaskOfEachWorker_theOtherTasksCommit() throws Exception {
        int records = 400_000;
        try (KafkaBroker broker = KafkaBroker.start(Map.of())) {
            writeBacklog(broker.address(), records);
            // The group's coordinator must not be on the broker that stops.
            assertThat(harness.log().topics().lastCommittedOffsets(id)).isEmpty();
            var diverts = new AtomicBoolean();
            var builder = new StreamsBuilder();
            builder.<String, String>stream(id + "-in")
                    .to((key, value, context) ->
                            id + (diverts.get() && context.partition() < WORKERS ? "-side" : "-out"));
            try (KafkaBroker peer = broker.startPeer(2, Map.of());
                    Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker.address()))) {
                admin.createTopics(List.of(new NewTopic(id + "-side", Map.of(0, List.of(2)))))
                        .all()
                        .get();

                try (StreamsApp app = start(builder)) {
                    await().atMost(LIMIT).until(() -> ids(false).size() > WORKERS / 2);
                    peer.stop();
                    diverts.set(true);
                    write(records, 2 * records);

                    await().atMost(LIMIT)
                            .until(() -> unfinishedPartitions().stream().allMatch(partition -> partition < WORKERS));
                    assertThat(unfinishedPartitions()).hasSize(WORKERS);
                    assertThat(handler.told()).allMatch(error -> error.taskId().partition() < WORKERS);

                    peer.start();
                    await().atMost(LIMIT).until(() -> unfinishedPartitions().isEmpty());
                    assertThat(app.state().isRunningOrRebalancing()).isTrue();
                }
                await().atMost(LIMIT)
                        .untilAsserted(
                                () -> assertThat(harness.read(id + "-out").size()
                                                + harness.read(id + "-side").size())
                                        .isEqualTo(2 * records));
            }
        }
    }

    /** The transactions would time out only after ten minutes. */
    @Test
    @LongRuns.Only
    void killWithATransactionOpenOnEveryLane_aRestartWithOneWorkerEndsThem() throws Exception {
        int records = 1_000_000;
        writeBacklog(KafkaBroker.shared().address(), records);
        Process killed = launch(WORKERS);
        await().atMost(LIMIT).until(() -> ids(false).size() > WORKERS);
        Files.createFile(directory.resolve("hang"));
        await().atMost(LIMIT).until(() -> ids(true).size() >= WORKERS);
        killed.destroyForcibly().waitFor();

        launch(1);

        await().atMost(LIMIT)
                .until(() -> unfinishedPartitions().isEmpty() && ids(true).isEmpty());
        assertEachRecordIsCopiedOnce(records);
    }

    private Process launch(int workers) throws IOException {
        Path home = directory.resolve("instance");
        ProcessBuilder builder = JavaProcess.prepare(
                home,
                SlowCopies.class,
                harness.address(),
                id,
                home.toString(),
                Integer.toString(workers),
                directory.resolve("hang").toString());
        List<String> command = builder.command();
        command.add(command.indexOf("-cp"), "-Xmx1g"); // for the producers of all lanes
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private void writeBacklog(String address, int records) {
        harness = new AppHarness(directory, LogProviders.installed(), address);
        harness.createTopic(id + "-in", PARTITIONS);
        harness.createTopic(id + "-out", 4);
        write(0, records);
    }

    private void write(int first, int end) {
        harness.write(
                id + "-in",
                IntStream.range(first, end)
                        .mapToObj(number -> new ProducerRecord<>(id + "-in", null, 0L, "k" + number, "v"))
                        .toList());
    }

    private StreamsApp start(StreamsBuilder builder) {
        Properties settings = harness.settings(
                "application.id", id,
                "num.stream.threads", Integer.toString(WORKERS),
                "producer.interceptor.classes", SlowSends.class.getName());
        var app = new StreamsApp(builder.build(), settings, new RevealingMembership(membership::set));
        app.setTransactionErrorHandler(handler);
        app.start();
        return app;
    }

    /** Returns the transactional ids of the committers. */
    private Set<String> ids(boolean onlyOpen) {
        return harness.log().topics().transactions().stream()
                .filter(last -> !onlyOpen || last.startTimeMs().isPresent())
                .map(last -> last.transactionalId())
                .filter(name -> name.matches(CommitterIds.patternOf(id)))
                .collect(Collectors.toSet());
    }

    private List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(id + topic, number))
                .toList();
    }

    /** The last offset of a partition is a transaction marker. */
    private List<Integer> unfinishedPartitions() {
        var committed = harness.log().topics().lastCommittedOffsets(id);
        return harness.log().topics().endOffsets(partitions("-in", PARTITIONS)).entrySet().stream()
                .filter(end -> !committed.containsKey(end.getKey())
                        || committed.get(end.getKey()).offset() < end.getValue() - 1)
                .map(end -> end.getKey().partition())
                .toList();
    }

    private long countUncommitted() {
        List<TopicPartition> outputs = partitions("-out", 4);
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", harness.address(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(outputs);
            Map<TopicPartition, Long> ends = consumer.endOffsets(outputs);
            long count = 0;
            while (outputs.stream().anyMatch(output -> consumer.position(output) < ends.get(output))) {
                count += consumer.poll(Duration.ofMillis(100)).count();
            }
            return count;
        }
    }

    private void assertEachRecordIsCopiedOnce(int records) {
        await().atMost(LIMIT).until(() -> harness.read(id + "-out").size() >= records);
        List<String> copies = harness.read(id + "-out");
        assertThat(copies.size()).isEqualTo(records);
        assertThat(Set.copyOf(copies).size()).isEqualTo(records);
    }
}
