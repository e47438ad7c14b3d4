package io.streamwright.runtime;

import static com.google.common.base.Preconditions.checkState;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.state.WindowStore;
import io.streamwright.task.input.CommittedTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator has emitted is known from its changelog, whatever becomes of offset metadata and local state. */
final class EmittedResultsTest {
    private static final TimeWindows WINDOWS = TimeWindows.ofSizeAndGrace(ofMillis(10), ofMillis(0));
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String CHANGELOG = "app-counts-changelog";

    @TempDir
    private Path directory;

    private AppHarness harness;
    private int runs;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("other", 1);
        harness.createTopic("out", 1);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void metadataLostDuringAPausedEmission_restIsEmittedOnce() {
        int keys = 21_000;
        harness.write(
                "in",
                IntStream.range(0, keys)
                        .mapToObj(key -> new ProducerRecord<>("in", 0, 1L, "key-" + key, ""))
                        .toList());
        run(onWindowClose());
        write("in", "closer", 100);
        var seen = new AtomicInteger();
        try (ManualCommitApp app = start(onWindowClose(() -> checkState(seen.incrementAndGet() < keys, "injected")))) {
            app.finish();
        }
        assertThat(harness.read("out").size()).isBetween(1, keys - 1);

        setMetadata("");
        run(onWindowClose());

        List<String> results = harness.read("out");
        assertThat(results.size()).isEqualTo(keys);
        assertThat(Set.copyOf(results).size()).isEqualTo(keys);
    }

    @Test
    void closingThatOnlyTheMetadataHas_isLoggedAtTheStart() {
        write("in", "a", 1);
        run(onWindowClose());
        setMetadata(new CommittedTime(1, Map.of("counts", 10L)).encode()); // Kafka Streams has emitted the window
        run(onWindowClose());

        setMetadata("");
        write("in", "a", 15);
        write("in", "a", 25);
        run(onWindowClose());

        assertThat(harness.read("out")).containsExactly("a@10=1@15");
    }

    @Test
    void timeAdvancesWithoutAResult_nothingIsLoggedButTheWindows() {
        write("in", "a", 1);
        write("in", "a", 11);
        run(onWindowClose());
        int logged = harness.readBytes(CHANGELOG).size();

        write("in", "a", 12);
        run(onWindowClose());
        run(onWindowClose());

        assertThat(harness.readBytes(CHANGELOG)).hasSize(logged + 1);
    }

    @Test
    void suppressedWindowClosedByIdleAdvance_staysClosedWithoutMetadata() {
        var builder = new StreamsBuilder();
        emit(counts(builder.stream("in"), "counts").suppress(untilWindowCloses()));
        write("in", "a", 1);
        try (ManualCommitApp app = start(builder.build(), "source.idle.advance.ms", "1000")) {
            pass(app, 10);
        }
        assertThat(harness.read("out")).containsExactly("a@0=1@1");

        setMetadata("");
        write("in", "a", 2);
        write("in", "a", 1_000_000);
        run(builder.build());

        assertThat(harness.read("out")).containsExactly("a@0=1@1");
    }

    @Test
    void suppressedWindowClosedWhileAJoinedInputWasIdle_staysClosedWithoutMetadata() {
        var builder = new StreamsBuilder();
        emit(counts(builder.stream("in"), "counts")
                .outerJoin(
                        counts(builder.stream("other"), "others"),
                        (left, right) -> right == null ? left : -1L,
                        Materialized.with(null, Serdes.Long()))
                .suppress(untilWindowCloses()));
        write("in", "a", 1);
        write("in", "b", 11);
        try (ManualCommitApp app = start(builder.build())) {
            app.finish();
            app.advance(61_000);
            write("in", "b", 12);
            pass(app, 2);
        }
        assertThat(harness.read("out")).containsExactly("a@0=1@1");

        setMetadata("");
        write("other", "a", 2);
        write("other", "c", 13);
        run(builder.build());

        assertThat(harness.read("out")).containsExactly("a@0=1@1");
    }

    @Test
    void duplicateOfAnExpiredRecordBehindARepartition_isLateWithoutMetadata() {
        harness.createTopic("wide", 2);
        var builder = new StreamsBuilder();
        builder.<String, String>stream("wide")
                .repartition(Repartitioned.numberOfPartitions(1))
                .distinct(ofMillis(10))
                .to("out");
        write("wide", "a", 1);
        write("wide", "b", 1_000_000_000);
        try (ManualCommitApp app = start(builder.build())) {
            pass(app, 3);
            write("wide", "c", 1_000_000_001); // expires the first, now that the watermark has passed it
            pass(app, 3);
        }

        setMetadata("");
        write("wide", "a", 1);
        run(builder.build());

        assertThat(harness.read("out")).containsExactly("a=@1", "b=@1000000000", "c=@1000000001");
    }

    private static Topology onWindowClose() {
        return onWindowClose(() -> {});
    }

    private static Topology onWindowClose(Runnable onResult) {
        var builder = new StreamsBuilder();
        emit(builder.<String, String>stream("in")
                .groupByKey()
                .windowedBy(WINDOWS)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(store("counts"))
                .filter((window, count) -> {
                    onResult.run();
                    return true;
                }));
        return builder.build();
    }

    private static KTable<Windowed<String>, Long> counts(KStream<String, String> records, String name) {
        return records.groupByKey().windowedBy(WINDOWS).count(store(name));
    }

    private static Materialized<String, Long, WindowStore<Bytes, byte[]>> store(String name) {
        return Materialized.<String, Long, WindowStore<Bytes, byte[]>>as(name)
                .withKeySerde(Serdes.String())
                .withRetention(RETENTION);
    }

    private static Suppressed<Windowed<?>> untilWindowCloses() {
        return Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded());
    }

    private static void emit(KTable<Windowed<String>, Long> results) {
        results.toStream((window, count) -> window.key() + "@" + window.window().start())
                .mapValues(count -> count.toString())
                .to("out");
    }

    private void write(String topic, String key, long timestamp) {
        harness.write(topic, List.of(new ProducerRecord<>(topic, 0, timestamp, key, "")));
    }

    /** Starts an instance without local state. */
    private ManualCommitApp start(Topology topology, String... more) {
        Properties settings = harness.settings(more);
        settings.put("state.dir", directory.resolve("run-" + runs++).toString());
        return new ManualCommitApp(topology, settings, harness.log());
    }

    private void run(Topology topology) {
        try (ManualCommitApp app = start(topology)) {
            app.finish();
            pass(app, 2);
        }
    }

    private static void pass(ManualCommitApp app, int seconds) {
        for (int second = 0; second < seconds; second++) {
            app.advance(1_000);
            app.run();
            app.finish();
        }
        assertThat(app.stepped().takeFailure()).isEmpty();
    }

    /** Commits the group's offsets again, with other metadata. */
    private void setMetadata(String metadata) {
        EngineLog log = harness.log();
        Map<TopicPartition, OffsetAndMetadata> offsets = Maps.transformValues(
                log.topics().lastCommittedOffsets("app"), offset -> new OffsetAndMetadata(offset.offset(), metadata));
        try (GroupMembership member = log.join("app");
                TransactionalWriter writer = log.openWriter(new WriterOptions("tool", TIMEOUT, TIMEOUT))) {
            writer.begin();
            writer.addOffsets(Map.copyOf(offsets), member);
            writer.commit().join();
        }
    }
}
