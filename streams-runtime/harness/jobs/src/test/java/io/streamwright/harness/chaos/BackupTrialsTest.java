package io.streamwright.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.io.Closer;
import com.google.errorprone.annotations.FormatMethod;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.harness.broker.LocalCluster;
import io.streamwright.harness.broker.OutputWatch;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes savepoints of two busy instances on Kafka, and prints the longest silence of any output partition during each. */
@Tag("broker")
@Timeout(value = 1, unit = TimeUnit.HOURS)
@EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
final class BackupTrialsTest {
    private static final String ID = CounterProcesses.ID;
    private static final Duration COMPARISON = Duration.ofSeconds(20);
    private static final int SAVEPOINTS = Integer.getInteger("savepoints", 10);
    private static final int MAX_ATTEMPTS = 10;
    private static final List<Integer> SIZES = List.of(100_000, Integer.getInteger("rows", 10_000_000));

    // The numbers of the savepoints that are disturbed.
    private static final int KILLED_IN_PAUSE = 2;
    private static final int RESTARTED_IN_COPY = 3;
    private static final int RESTARTED_IN_PAUSE = 7;

    private static final String CHANGELOG = ID + "-" + Counters.STORE + "-changelog";
    private static final Map<String, String> EAGER_COMPACTION = Map.of(
            "segment.ms", "5000",
            "min.cleanable.dirty.ratio", "0",
            "min.compaction.lag.ms", "0",
            "delete.retention.ms", "10000");

    private final Closer closer = Closer.create();
    private final Stopwatch sinceStart = Stopwatch.createStarted();
    private final AtomicInteger outputs = new AtomicInteger();
    private int partitions;
    private EngineLog log;
    private KafkaProducer<String, String> producer;
    private CounterProcesses processes;
    private CounterFeed feed;
    private OutputWatch watch;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void close() throws IOException {
        closer.close();
    }

    @Test
    void compactionPurgesRebalanceAndKill_eachSavepointRestoresExactly() throws Exception {
        // With the default commit interval, replication alone saturates two cores.
        start(
                3,
                Integer.getInteger("partitions", 32),
                Map.of("log.cleaner.backoff.ms", "200"),
                Map.of("repartition.purge.interval.ms", "1000", "commit.interval.ms", "1000"));
        log.topics().alterConfig(CHANGELOG, EAGER_COMPACTION, Set.of());
        processes.await("compaction has begun", () -> compactedOffsets() > 0);
        reportSilenceWithoutSavepoint();

        List<Savepoint> savepoints = new ArrayList<>();
        for (int number = 1; number <= SAVEPOINTS; number++) {
            savepoints.addAll(saveUntilCompactedAndPurgedMeanwhile(number));
        }
        Map<String, String> expected = feed.finish();
        producer.flush();
        processes.await("each record has an output", () -> outputs.get() >= feed.records());
        processes.stopAll();
        assertThat(outputs).hasValue(feed.records());
        watch.close();

        for (Savepoint savepoint : savepoints) {
            assertThat(processes.rowsAfterRestoring(savepoint, log)).isEqualTo(expected);
            report(
                    "%s restores exactly: %,d rows from %,d records",
                    savepoint.directory().getFileName(), expected.size(), feed.records());
        }
    }

    @Test
    void stateIsLargerThanTheHeapOfTheCommand_savepointHasAllRows() throws Exception {
        start(1, 4, Map.of(), Map.of());
        int blocks = 0;
        for (int rows : SIZES) {
            for (; blocks < rows / Counters.BLOCK_ROWS; blocks++) {
                send(Integer.toString(blocks), Counters.BLOCK + blocks);
            }
            producer.flush();
            processes.awaitCaughtUp(log, ID);
            awaitBothInstances();
            report("the store has %,d rows", rows);
            Path target = directory.resolve("savepoint-" + rows);

            Stopwatch command = Stopwatch.createStarted();
            System.out.println(processes.command("savepoint", "create", target.toString()));
            command.stop();

            report(
                    "%,d rows: longest silence %,d ms in a savepoint of %s",
                    rows, watch.awaitOutput().toMillis(), command);
            reportSilenceWithoutSavepoint();
            assertThat(rowsOfBlocks(Savepoint.open(target))).isEqualTo(rows);
        }
    }

    private void start(
            int brokers, int partitionCount, Map<String, String> brokerSettings, Map<String, String> settings)
            throws Exception {
        System.out.println("logs and data are in " + directory);
        partitions = partitionCount;
        List<Path> data = new ArrayList<>();
        for (int index = 0; index < brokers; index++) {
            data.add(Files.createDirectory(directory.resolve("broker-" + index)));
        }
        LocalCluster cluster = LocalCluster.start(data, KafkaLauncher.classPath(), brokerSettings);
        closer.register(cluster::close);
        log = LogProviders.open(cluster.address(), Map.of());
        closer.register(log::close);
        log.topics().create(new TopicSpec(Counters.INPUT, partitions, Map.of()));
        log.topics().create(new TopicSpec(Counters.OUTPUT, partitions, Map.of()));
        processes = new CounterProcesses(cluster.address(), directory, settings);
        closer.register(processes::close);
        processes.start(0);
        processes.start(1);
        producer = closer.register(new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.address()), new StringSerializer(), new StringSerializer()));
        watch = new OutputWatch(cluster.address(), Counters.OUTPUT, records -> outputs.addAndGet(records.count()));
        closer.register(watch::close);
        processes.await("the group exists", () -> log.topics().groupIds().contains(ID));
        feed = new CounterFeed(batch -> batch.forEach(this::send));
        closer.register(feed::close);
        awaitBothInstances();
        report("both instances have caught up");
    }

    private void send(String key, String value) {
        var _ = producer.send(new ProducerRecord<>(Counters.INPUT, key, value)); // a loss shows in the rows
    }

    /** Also begins a new measurement of the silence. */
    private void awaitBothInstances() throws InterruptedException {
        processes.await(
                "each instance has half of the tasks",
                () -> log.topics().groupMembers(ID).values().stream()
                        .map(Set::size)
                        .toList()
                        .equals(List.of(partitions, partitions)));
        processes.awaitCaughtUp(log, ID);
        watch.awaitOutput();
    }

    /** Returns all attempts. A savepoint can fall between two runs of the broker's cleaner, and then the trial is repeated. */
    private List<Savepoint> saveUntilCompactedAndPurgedMeanwhile(int number) throws Exception {
        List<Savepoint> attempts = new ArrayList<>();
        while (attempts.size() < MAX_ATTEMPTS) {
            long compacted = compactedOffsets();
            long purged = purgedOffsets();
            attempts.add(save(number, directory.resolve("savepoint-" + number + "-" + (attempts.size() + 1))));
            compacted = compactedOffsets() - compacted;
            purged = purgedOffsets() - purged;
            report(
                    "savepoint %d: longest silence %,d ms; meanwhile %,d offsets were compacted and %,d purged",
                    number, watch.awaitOutput().toMillis(), compacted, purged);
            awaitBothInstances();
            if (compacted > 0 && purged > 0) {
                return attempts;
            }
        }
        throw new AssertionError("no attempt at savepoint " + number + " met both a compaction and a purge");
    }

    private Savepoint save(int number, Path target) throws Exception {
        Optional<String> formerPause = processes.instance(0).lastReport();
        CompletableFuture<Savepoint> saving =
                CompletableFuture.supplyAsync(() -> Savepoints.of(processes.settings(ID, "command"))
                        .withProgress(line -> report("  %s", line))
                        .create(target));
        if (number == KILLED_IN_PAUSE || number == RESTARTED_IN_PAUSE) {
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(2))
                    .atMost(CounterProcesses.LIMIT)
                    .until(() -> saving.isDone()
                            || !processes.instance(0).lastReport().equals(formerPause));
        }
        if (number == KILLED_IN_PAUSE) {
            report("  killing instance-1");
            processes.instance(1).kill();
            processes.start(1);
        } else if (number == RESTARTED_IN_COPY || number == RESTARTED_IN_PAUSE) {
            report("  instance-1 leaves the group, and joins again");
            processes.instance(1).sendStop();
            processes.start(1);
        }
        return saving.get();
    }

    /** Returns how far the first broker, which has all partitions, has compacted the changelog. */
    private long compactedOffsets() {
        try (Stream<String> lines = Files.lines(directory.resolve("broker-0/data/cleaner-offset-checkpoint"))) {
            return lines.filter(line -> line.startsWith(CHANGELOG))
                    .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private long purgedOffsets() {
        return log
                .topics()
                .startOffsets(CounterProcesses.partitionsOf(log, Counters.repartitionTopic(ID)))
                .values()
                .stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private static int rowsOfBlocks(Savepoint savepoint) {
        var count = new AtomicInteger();
        savepoint.forEach(
                new SavedStore<>(Counters.STORE, Serdes.String(), Serdes.String()),
                row -> count.addAndGet(row.key().startsWith(Counters.BLOCK) ? 1 : 0));
        return count.get();
    }

    private void reportSilenceWithoutSavepoint() throws InterruptedException {
        Thread.sleep(COMPARISON.toMillis());
        report(
                "longest silence %,d ms in %d s without a savepoint",
                watch.awaitOutput().toMillis(), COMPARISON.toSeconds());
    }

    @FormatMethod
    private void report(String format, Object... arguments) {
        System.out.printf(
                Locale.ROOT,
                "%6.1f s  %s%n",
                sinceStart.elapsed().toMillis() / 1e3,
                String.format(Locale.ROOT, format, arguments));
    }
}
