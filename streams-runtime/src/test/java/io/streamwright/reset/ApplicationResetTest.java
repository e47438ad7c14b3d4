package io.streamwright.reset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.lock.ProcessLock;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.store.TaskStores;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** On each log, a reset makes an application start over and changes nothing else. */
@Tag("broker")
final class ApplicationResetTest {
    private static final String INPUT = "resets-in";
    private static final String OUTPUT = "resets-out";
    private static final TopicPartition PARTITION = new TopicPartition(INPUT, 0);

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    static List<Named<Supplier<String>>> logs() {
        return List.of(
                Named.of("embedded", () -> "memory:application-reset"),
                Named.of("Kafka", () -> KafkaBroker.shared().address()));
    }

    @Test
    void addressWithoutALog_isRefused_andStaysWithoutOne() {
        Path mistyped = directory.resolve("dta");
        assertThatThrownBy(() -> ApplicationReset.of(settings("embedded:" + mistyped, "resets"))
                        .plan())
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll("there is no log at", mistyped.toString());
        assertThat(mistyped).doesNotExist();
    }

    @Test
    void topicsWithMisleadingNames_areAttributedToTheirApplications() throws InterruptedException {
        String address = "memory:misleading-names";
        String input = "shop-orders-changelog";
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().create(new TopicSpec(input, 1, Map.of()));
            try (var writer = TopicWriter.open(log, input, new StringSerializer(), new StringSerializer(), "writer")) {
                writer.write("key", "value");
            }
            for (var storeById :
                    Map.of("shop", "archive-index", "shop-archive", "rows").entrySet()) {
                StreamsBuilder builder = new StreamsBuilder();
                builder.table(input, Materialized.as(storeById.getValue()));
                try (StreamsApp app = new StreamsApp(builder.build(), settings(address, storeById.getKey()))) {
                    app.start();
                    assertThat(app.awaitCaughtUp(Duration.ofSeconds(60))).isTrue();
                }
            }

            assertThat(ApplicationReset.of(settings(address, "shop"))
                            .accepting("partial-input:" + input)
                            .plan()
                            .deletedTopics())
                    .containsExactly("shop-archive-index-changelog");
            assertThat(ApplicationReset.of(settings(address, "shop-archive"))
                            .accepting("partial-input:" + input)
                            .plan()
                            .deletedTopics())
                    .containsExactly("shop-archive-rows-changelog");
        }
    }

    @Test
    void recordsBehindATransactionOfACrashedInstance_areDeletedToo() {
        String address = "memory:reset-after-crash";
        TopicPartition internal = new TopicPartition("crashed-words-repartition", 0);
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().create(new TopicSpec(internal.topic(), 1, Map.of()));
            try (var crashed =
                    log.openWriter(new WriterOptions("crashed-0_0", Duration.ofSeconds(1), Duration.ofSeconds(60)))) {
                crashed.begin();
                for (int batch = 0; batch < 3; batch++) {
                    crashed.append(internal, 0, null, new byte[70_000], LogRecord.NO_HEADERS);
                }
            }
            try (var writer = TopicWriter.open(
                    log, internal.topic(), new StringSerializer(), new StringSerializer(), "crashed-0_1")) {
                writer.write("key", "committed");
            }

            ApplicationReset.of(settings(address, "crashed")).run();

            assertThat(log.topics().names()).doesNotContain(internal.topic());
        }
    }

    @Test
    void reset_dropsTheTimeOfKeptInputs_andKeepsAnOutputNamedLikeAChangelog() throws InterruptedException {
        Properties settings = settings("memory:reset-keeps", "keeps");
        try (EngineLog log = LogProviders.open("memory:reset-keeps", Map.of())) {
            log.topics().create(new TopicSpec(INPUT, 1, Map.of()));
            log.topics().create(new TopicSpec("keeps-orders-changelog", 1, Map.of()));
            write(log, "a");
            start(settings).close();
            OffsetAndMetadata before =
                    log.topics().lastCommittedOffsets("keeps").get(PARTITION);

            ResetPlan plan = ApplicationReset.of(settings).run();

            assertThat(before.metadata()).isNotEmpty();
            assertThat(log.topics().lastCommittedOffsets("keeps"))
                    .containsEntry(PARTITION, new OffsetAndMetadata(before.offset()));
            assertThat(plan.lines()).noneMatch(line -> line.contains("keeps-orders-changelog"));
            assertThat(plan.notes()).anyMatch(note -> note.contains("keeps-orders-changelog stays"));
        }
    }

    private Properties settings(String address, String id) {
        Properties settings = new Properties();
        settings.put("application.id", id);
        settings.put("bootstrap.servers", address);
        settings.put("state.dir", directory.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return settings;
    }

    private static StreamsApp start(Properties settings) throws InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(INPUT)
                .groupBy((key, value) -> value)
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(String::valueOf)
                .to(OUTPUT);
        StreamsApp app = new StreamsApp(builder.build(), settings);
        app.start();
        assertThat(app.awaitCaughtUp(Duration.ofSeconds(60))).isTrue();
        return app;
    }

    private static List<String> output(EngineLog log) {
        List<String> lines = new ArrayList<>();
        try (TopicReader<String, String> reader =
                TopicReader.open(log, OUTPUT, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> lines.add(record.key() + "=" + record.value()));
        }
        return lines;
    }

    private static void write(EngineLog log, String... values) {
        try (TopicWriter<String, String> writer =
                TopicWriter.open(log, INPUT, new StringSerializer(), new StringSerializer(), "resets-writer")) {
            for (int index = 0; index < values.length; index++) {
                writer.write("key", values[index], (index + 1) * 1_000L);
            }
            writer.commit();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("logs")
    void applicationThatWasReset_restarts(Supplier<String> log) throws Exception {
        String address = log.get();
        Properties settings = settings(address, "resets");
        Properties other = settings(address, "resets-too");
        // Without a cache every update is emitted, wherever the commits fall.
        settings.put("statestore.cache.max.bytes", "0");
        other.put("statestore.cache.max.bytes", "0");
        try (EngineLog client = LogProviders.open(address, Map.of())) {
            client.topics().create(new TopicSpec(INPUT, 1, Map.of()));
            client.topics().create(new TopicSpec(OUTPUT, 1, Map.of()));
            write(client, "a", "b", "a");
            start(other).close();
            ApplicationReset reset = ApplicationReset.of(settings).reading(Set.of(INPUT), StartingPoint.earliest());
            try (StreamsApp app = start(settings)) {
                assertThatThrownBy(reset::run)
                        .isInstanceOf(GroupMaxSizeReachedException.class)
                        .hasMessageContaining("application resets cannot be reset while it runs");
            }
            assertThat(output(client)).containsExactly("a=1", "b=1", "a=2", "a=1", "b=1", "a=2");
            ApplicationReset withoutInputs = ApplicationReset.of(settings);
            assertThat(withoutInputs.plan().keptOffsets()).containsOnlyKeys(PARTITION);
            assertThat(withoutInputs.readingAllInputs(StartingPoint.earliest()).plan())
                    .isEqualTo(reset.plan());
            assertThatThrownBy(ApplicationReset.of(settings(address, "resetz"))::requireKnownApplication)
                    .hasMessageContainingAll("ids: [", "resets,", "resets-too");
            // when
            ResetPlan plan = reset.plan();
            assertThat(reset.run()).isEqualTo(plan);
            // then
            assertThat(plan.offsets()).containsExactly(Map.entry(PARTITION, 0L));
            assertThat(plan.lines())
                    .hasSize(4)
                    .anyMatch(line -> line.endsWith("resets-counts-changelog"))
                    .anyMatch(line -> line.endsWith("resets-counts-repartition"));
            assertThat(directory.resolve("resets")).doesNotExist();
            write(client, "b");
            start(settings).close();
            start(other).close();
            assertThat(output(client))
                    .endsWith("a=1", "b=1", "a=2", "b=2", "b=2")
                    .hasSize(11);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("logs")
    void startingPoints_areFoundOnTheLog(Supplier<String> log) throws Exception {
        String address = log.get();
        String topic = "reset-points";
        ApplicationReset reset = ApplicationReset.of(settings(address, "reset-points-app"));
        TopicPartition partition = new TopicPartition(topic, 0);
        try (EngineLog client = LogProviders.open(address, Map.of())) {
            client.topics().create(new TopicSpec(topic, 1, Map.of()));
            try (TopicWriter<String, String> writer =
                    TopicWriter.open(client, topic, new StringSerializer(), new StringSerializer(), "points-writer")) {
                for (long time : new long[] {1_000, 3_000, 2_000, 4_000}) {
                    writer.write("key", "value", time);
                }
                writer.commit();
            }
            long end = client.topics().stableOffsets(Set.of(partition)).get(partition);
            Map<StartingPoint, Long> expected = Map.of(
                    StartingPoint.earliest(), 0L,
                    StartingPoint.latest(), end,
                    StartingPoint.offset(2), 2L,
                    StartingPoint.offset(1_000), end,
                    StartingPoint.time(Instant.ofEpochMilli(2_500)), 1L,
                    StartingPoint.time(Instant.ofEpochMilli(4_000)), 3L,
                    StartingPoint.time(Instant.ofEpochSecond(10_000_000_000L)), end,
                    StartingPoint.ago(Duration.ofDays(100_000)), 0L,
                    StartingPoint.shiftedBy(-1), 0L);
            expected.forEach((point, offset) -> assertThat(
                            reset.reading(Set.of(topic), point).plan().offsets())
                    .as("%s", point)
                    .containsExactly(Map.entry(partition, offset)));
            // when it has read on from somewhere
            reset.reading(Set.of(topic), StartingPoint.offset(3)).run();
            // then
            assertThat(reset.reading(Set.of(topic), StartingPoint.shiftedBy(-2))
                            .plan()
                            .offsets())
                    .containsExactly(Map.entry(partition, 1L));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("logs")
    void resetThatFailed_canBeRunAgain_andShiftsOffsetsOnce(Supplier<String> log) throws Exception {
        String topic = "resets-again";
        TopicPartition partition = new TopicPartition(topic, 0);
        ApplicationReset reset = ApplicationReset.of(settings(log.get(), "resets-again-app"));
        Path task =
                Files.createDirectories(directory.resolve("resets-again-app").resolve("0_0"));
        try (EngineLog client = LogProviders.open(log.get(), Map.of())) {
            client.topics().create(new TopicSpec(topic, 1, Map.of()));
            try (TopicWriter<String, String> writer =
                    TopicWriter.open(client, topic, new StringSerializer(), new StringSerializer(), "again-writer")) {
                for (int number = 0; number < 4; number++) {
                    writer.write("key", "value");
                }
                writer.commit();
            }
            reset.reading(Set.of(topic), StartingPoint.offset(3)).run();
            ApplicationReset back = reset.reading(Set.of(topic), StartingPoint.shiftedBy(-1));
            Files.createDirectories(task);
            try (ProcessLock inUse =
                    ProcessLock.tryTake(task, TaskStores.LOCK_FILE).lock().orElseThrow()) {
                assertThat(inUse).isNotNull();
                assertThatThrownBy(back::run).hasMessageContaining("in use");
            }
            // when
            back.run();
            // then
            assertThat(client.topics()
                            .committedOffsets("resets-again-app", Set.of(partition))
                            .get(partition)
                            .offset())
                    .isEqualTo(2);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("logs")
    void topicsThatAreNotThere_areNamed(Supplier<String> log) {
        try (EngineLog client = LogProviders.open(log.get(), Map.of())) {
            ApplicationReset reset = ApplicationReset.of(settings(log.get(), "no-such-app"));
            assertThatThrownBy(reset.reading(Set.of("no-such-topic"), StartingPoint.earliest())::run)
                    .isInstanceOf(UnknownTopicOrPartitionException.class)
                    .hasMessageContaining("no-such-topic");
            assertThatThrownBy(reset.deletingOnly(Set.of("somebodys-topic"))::run)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("somebodys-topic", "no-such-app");
            assertThat(client.topics().names()).doesNotContain("no-such-topic");
        }
    }
}
