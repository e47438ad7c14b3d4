package io.streamwright.change.correct;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores and rebuilds a large table on the embedded log. Run it with {@code -Xmx256m}; {@code -Drows=N} sets the size. */
@LongRuns.Only
@Timeout(value = 1, unit = TimeUnit.HOURS)
final class LargeCorrectionTest {
    private static final int ROWS = Integer.getInteger("rows", LongRuns.choose(200_000, 5_000_000));
    private static final int STEP = 100;
    private static final Duration LIMIT = Duration.ofMinutes(20);

    @TempDir
    Path directory;

    @Test
    void onePercentOfTheRowsDiffer_onlyTheirKeysAreCorrected() throws InterruptedException {
        try (var harness = new AppHarness(
                directory.resolve("state"), LogProviders.installed(), "embedded:" + directory.resolve("log"))) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            Savepoints savepoints = Savepoints.of(harness.settings());
            write(harness, IntStream.range(0, ROWS), "saved");
            run(harness);
            Savepoint backup = savepoints.create(directory.resolve("backup"));
            // Half of these rows are changed, and half are new. Without their input, only corrections reach the output.
            int[] differing = IntStream.range(0, ROWS / STEP)
                    .map(index -> ROWS / 2 + index * STEP)
                    .toArray();
            write(harness, Arrays.stream(differing), "later");
            run(harness);
            LogAdmin topics = harness.log().topics();
            topics.deleteRecordsBefore(topics.endOffsets(Set.of(new TopicPartition("in", 0))));

            try (var out = TopicReader.open(harness.log(), "out", new StringDeserializer(), new StringDeserializer())) {
                out.seek(topics.endOffsets(out.partitions()));
                Stopwatch watch = Stopwatch.createStarted();
                savepoints.restore(
                        backup, RestoreOptions.defaults().overwriting().startingAt(StartingPoint.latest()));
                System.out.println(ROWS + " rows restored in " + watch);
                run(harness);
                System.out.println("corrected after " + watch + ", with a heap of "
                        + (Runtime.getRuntime().maxMemory() >> 20) + " MB");

                assertThat(Streams.stream(out.readAll())
                                .map(record -> record.key() + "=" + record.value())
                                .sorted()
                                .toList())
                        .isEqualTo(Arrays.stream(differing)
                                .mapToObj(row -> "key-" + row + "=" + (row < ROWS ? "saved" : null))
                                .sorted()
                                .toList());
            }
        }
    }

    @Test
    void storeBehindAJoinIsRebuilt_formerRowsFitIntoTheHeap() throws InterruptedException {
        int rows = Math.min(ROWS, 1_000_000);
        try (var harness = new AppHarness(
                directory.resolve("state"), LogProviders.installed(), "embedded:" + directory.resolve("log"))) {
            List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
            write(harness, IntStream.range(0, rows), "x".repeat(1_000));
            runJoined(harness, "first", _ -> true);

            try (var out = TopicReader.open(harness.log(), "out", new StringDeserializer(), new StringDeserializer())) {
                out.seek(harness.log().topics().endOffsets(out.partitions()));
                Stopwatch watch = Stopwatch.createStarted();
                runJoined(harness, "second", key -> !key.endsWith("00"));
                System.out.println(rows + " rows rebuilt and corrected in " + watch);

                assertThat(Streams.stream(out.readAll()).filter(record -> record.value() == null))
                        .hasSize(rows / STEP - 1)
                        .allMatch(record -> record.key().endsWith("00"));
            }
        }
    }

    private static void runJoined(AppHarness harness, String store, Predicate<String> keys)
            throws InterruptedException {
        var builder = new StreamsBuilder();
        KTable<String, String> rows = builder.table("in", Materialized.as("rows"));
        rows.filter((key, _) -> keys.test(key), Materialized.as(store))
                .join(rows, (_, _) -> "joined")
                .toStream()
                .to("out");
        run(harness, builder);
    }

    private static void write(AppHarness harness, IntStream rows, String value) {
        Iterators.partition(rows.iterator(), 50_000)
                .forEachRemaining(some -> harness.write(
                        "in", Lists.transform(some, row -> new ProducerRecord<>("in", null, 1L, "key-" + row, value))));
    }

    private static void run(AppHarness harness) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.table("in", Materialized.as("rows")).toStream().to("out");
        run(harness, builder);
    }

    private static void run(AppHarness harness, StreamsBuilder builder) throws InterruptedException {
        try (StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.start();
            assertThat(app.awaitCaughtUp(LIMIT)).isTrue();
        }
    }
}
