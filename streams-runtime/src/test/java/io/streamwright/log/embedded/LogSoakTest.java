package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.primitives.Longs;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.storage.DiskUsage;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long runs that print disk usage, restore time and write amplification. */
final class LogSoakTest {
    private static final int KEYS = 10_000;
    private static final int PARTITIONS = 4;
    private static final int UPDATES_PER_COMMIT = 10_000;
    /**
     * Keeps the writer from running so far ahead that retention deletes unread input. Tasks get equal time, so the whole
     * lag ends up in the partition with the most keys, which retains about 400,000 records.
     */
    private static final long MAX_LAG = 200_000;

    private static final double MB = 1e6;
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Map<String, String> RETENTION = Map.of("retention.bytes", "8000000");

    @TempDir
    private Path root;

    private int runs;

    @Test
    @LongRuns.Only
    void updatesOfFewKeys_levelOff() throws Exception {
        long updates = 50_000_000; // a much shorter run would stay below the limit without compaction

        long peakBytes =
                LongRuns.isFull() ? peakBesideOtherRuns(updates) : count("compacted", updates, "compact").peakBytes;

        assertThat(peakBytes / MB).isLessThan(300);
    }

    /** Also prints what compaction costs, and how the restore grows. */
    private long peakBesideOtherRuns(long updates) throws Exception {
        count("warm-up", updates / 10, "compact");
        Run tenth = count("a tenth", updates / 10, "compact");
        // This order cancels a steady drift of the machine.
        Run full = count("compacted", updates, "compact");
        long plainMs = count("not compacted", updates, "delete").elapsedMs
                + count("not compacted", updates, "delete").elapsedMs;
        Run repeated = count("compacted", updates, "compact");

        System.out.printf(
                "restore: %.2f times that of a tenth; throughput: %.0f %% of no compaction%n",
                (double) full.restoreMs / tenth.restoreMs, 100.0 * plainMs / (full.elapsedMs + repeated.elapsedMs));
        return Math.max(full.peakBytes, repeated.peakBytes);
    }

    private record Run(long elapsedMs, long peakBytes, long restoreMs) {}

    private Run count(String name, long updates, String changelogPolicy) throws Exception {
        Path directory = root.resolve("log-" + runs++);
        AtomicLong processed = new AtomicLong();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.Long()))
                .peek((key, value) -> processed.incrementAndGet())
                .groupByKey()
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                        .withLoggingEnabled(Map.of("cleanup.policy", changelogPolicy)))
                .toStream()
                .to("out", Produced.with(Serdes.String(), Serdes.Long()));
        Topology topology = builder.build();
        long[] peaks = new long[10];
        long elapsedMs;
        try (EngineLog log = LogProviders.open("embedded:" + directory, Map.of())) {
            log.topics().create(new TopicSpec("in", PARTITIONS, RETENTION));
            log.topics().create(new TopicSpec("out", PARTITIONS, RETENTION));
            try (StreamsApp app = start(topology, directory);
                    var writer = TopicWriter.open(
                            log,
                            "in",
                            Serdes.String().serializer(),
                            Serdes.Long().serializer(),
                            "soak-writer")) {
                SplittableRandom random = new SplittableRandom(1);
                Stopwatch watch = Stopwatch.createStarted();
                for (long written = 0; written < updates; written++) {
                    writer.write("key-" + random.nextInt(KEYS), random.nextLong());
                    if (written % UPDATES_PER_COMMIT == 0) {
                        writer.commit();
                        int tenth = (int) (written * peaks.length / updates);
                        peaks[tenth] = Math.max(peaks[tenth], sizeBytes(directory));
                        awaitProcessed(app, processed, written - MAX_LAG);
                    }
                }
                writer.commit();
                assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
                elapsedMs = watch.elapsed().toMillis();
            }
            long[] restoresMs = new long[3];
            for (int restore = 0; restore < restoresMs.length; restore++) {
                restoresMs[restore] = restoreMs(topology, directory, updates);
            }
            Arrays.sort(restoresMs);
            System.out.printf(
                    "%s: %,d updates, %,d a second, restore %s ms, peak MB in each tenth %s%n",
                    name,
                    updates,
                    updates * 1000 / elapsedMs,
                    Arrays.toString(restoresMs),
                    Arrays.stream(peaks)
                            .mapToObj(bytes -> Math.round(bytes / MB))
                            .toList());
            return new Run(elapsedMs, Longs.max(peaks), restoresMs[1]);
        }
    }

    private static void awaitProcessed(StreamsApp app, AtomicLong processed, long records) {
        if (processed.get() < records) {
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(PATIENCE)
                    .failFast("the application failed", () -> app.failure().isPresent())
                    .until(() -> processed.get() >= records);
        }
    }

    private long restoreMs(Topology topology, Path directory, long updates) throws InterruptedException {
        Stopwatch watch = Stopwatch.createStarted();
        try (StreamsApp app = start(topology, directory)) {
            watch.stop();
            AtomicLong total = new AtomicLong();
            try (var rows = app.store(StoreQueryParameters.fromNameAndType(
                            "counts", QueryableStoreTypes.<String, Long>keyValueStore()))
                    .all()) {
                rows.forEachRemaining(row -> total.addAndGet(row.value));
            }
            assertThat(total).hasValue(updates);
        }
        return watch.elapsed().toMillis();
    }

    /** Starts with an empty state directory, and waits for the restore. */
    private StreamsApp start(Topology topology, Path directory) throws InterruptedException {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                "soak",
                "bootstrap.servers",
                "embedded:" + directory,
                "state.dir",
                root.resolve("state-" + runs++).toString()));
        StreamsApp app = new StreamsApp(topology, settings);
        app.start();
        assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
        return app;
    }

    /** Half of the incompressible data goes to a topic that keeps it, and half to one with the given retention. */
    @ParameterizedTest
    @ValueSource(strings = {"-1", "16000000"})
    @LongRuns.Only
    void growingLog_writesEachByteAboutTwice(String retentionBytes) throws IOException {
        long megabytesPerStage = LongRuns.choose(100, 1_000);
        byte[] value = new byte[1_000];
        SplittableRandom random = new SplittableRandom(1);
        try (EngineLog log = LogProviders.open("embedded:" + root, Map.of())) {
            log.topics().create(new TopicSpec("kept", PARTITIONS, Map.of()));
            log.topics().create(new TopicSpec("other", PARTITIONS, Map.of("retention.bytes", retentionBytes)));
            TransactionalWriter writer = log.openWriter(new WriterOptions("soak", PATIENCE, PATIENCE));
            long atStart = writtenBytes();
            for (int stage = 1; stage <= 6; stage++) {
                long before = writtenBytes();
                for (long megabyte = 0; megabyte < megabytesPerStage; megabyte++) {
                    writer.begin();
                    for (int record = 0; record < 1_000; record++) {
                        random.nextBytes(value);
                        writer.append(
                                new TopicPartition(record < 500 ? "kept" : "other", record % PARTITIONS),
                                0,
                                null,
                                value,
                                LogRecord.NO_HEADERS);
                    }
                    writer.commit().join();
                }
                System.out.printf(
                        "retention.bytes=%s: %,d MB appended, %,.0f MB on disk, %.2f bytes written per byte in this stage%n",
                        retentionBytes,
                        stage * megabytesPerStage,
                        sizeBytes(root) / MB,
                        (writtenBytes() - before) / MB / megabytesPerStage);
            }
            assertThat((writtenBytes() - atStart) / MB / (6 * megabytesPerStage))
                    .isLessThanOrEqualTo(2.5);
        }
    }

    /** Returns the bytes that this process has passed to write calls. Linux only. */
    private static long writtenBytes() throws IOException {
        return Long.parseLong(Files.readString(Path.of("/proc/self/io")).replaceFirst("(?s).*wchar: (\\d+).*", "$1"));
    }

    private static long sizeBytes(Path directory) {
        return new DiskUsage(directory).usedBytes();
    }
}
