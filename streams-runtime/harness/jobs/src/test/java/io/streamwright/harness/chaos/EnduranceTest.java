package io.streamwright.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.streamwright.cli.Streamwright;
import io.streamwright.examples.Console;
import io.streamwright.examples.Main;
import io.streamwright.examples.ledger.CommittedRecords;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.examples.ledger.LedgerTopology;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.harness.chaos.Footprint.Measure;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the ledger on Kafka for {@code -Dminutes=N}, with skipped payments, and measures the {@link Footprint} of one instance.
 *
 * <p>In each <i>cycle</i>, a second instance joins, takes half of the tasks, and leaves, in turn cleanly and by SIGKILL. The sample
 * is taken when the first instance has all tasks again and has caught up. A cycle takes a minute, and every fifth begins with a
 * backup. A short run has shorter cycles and more frequent backups. On a slow machine, the same cycles take longer.
 */
@Tag("broker")
@EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
final class EnduranceTest {
    private static final int MINUTES = Integer.getInteger("minutes", 60);
    private static final int CYCLES_PER_QUARTER = Math.max(2, MINUTES / Footprint.QUARTERS);
    private static final int CYCLES = CYCLES_PER_QUARTER * Footprint.QUARTERS;
    private static final int CYCLES_PER_BACKUP = Math.min(5, CYCLES_PER_QUARTER);
    private static final Duration CYCLE = Duration.ofMinutes(MINUTES).dividedBy(CYCLES);

    /** In a shorter run, compiled code and caches still grow after the first quarter. */
    private static final int MINUTES_TO_CHECK_MEMORY = 40;

    private static final String ID = LedgerJob.APPLICATION_ID;
    private static final List<String> INPUTS = List.of(LedgerTopology.PAYMENTS, LedgerTopology.CREDITS);
    private static final int PARTITIONS = 6;
    private static final int POD_MEBIBYTES = 512;

    /** The heap and the collector that the JVM chooses in such a container. */
    private static final List<String> POD =
            List.of("-XX:MaxRAM=" + POD_MEBIBYTES + "m", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError");

    private static final List<String> QUICK_START = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final Closer closer = Closer.create();
    private final Console console = Console.ofProcess();
    private final Footprint footprint = new Footprint();
    private final List<Path> backups = new ArrayList<>();
    private KafkaLedgerLog kafka;
    private EngineLog log;
    private LedgerProcess first;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterEach
    void close() throws IOException {
        closer.close();
    }

    @Test
    void rebalancesSkipsAndBackupsUnderLoad_exactAndFlatAfterTheFirstQuarter() throws Exception {
        start();

        Stopwatch running = Stopwatch.createStarted();
        for (int number = 1; number <= CYCLES; number++) {
            runCycle(number, running);
        }

        List<Measure> checked = MINUTES >= MINUTES_TO_CHECK_MEMORY
                ? List.of(Measure.values())
                : List.of(Measure.THREADS, Measure.SST_FILES, Measure.OTHER_FILES);
        footprint.print(console, checked);
        assertThat(first.stop()).as(first::lastOutput).isTrue();
        audit();
        backups.forEach(this::verifyBackup);
        console.printLine("%d backups are intact, and have every account", backups.size());
        assertThat(checked).allMatch(footprint::isFlat, "flat after the first quarter");
        assertThat(footprint.maximum(Measure.ANONYMOUS_MEMORY)).isLessThan(POD_MEBIBYTES);
    }

    private void start() throws IOException, InterruptedException {
        console.printLine("%d cycles of %d s; logs and data are in %s", CYCLES, CYCLE.toSeconds(), directory);
        kafka = KafkaLedgerLog.onLocalBrokers(directory, 1, KafkaLauncher.classPath(), Map.of());
        closer.register(kafka::close);
        log = LogProviders.open(kafka.address(), Map.of());
        closer.register(log::close);
        List<String> options = new ArrayList<>(POD);
        options.addAll(Footprint.JVM_OPTIONS);
        first = ledger(0, options, "--partitions=" + PARTITIONS, "--payments=1000000000", "--rate=500");
        closer.register(first::close);
        await("the accounts are open", () -> first.lastReport().orElse("").contains("writing"));
    }

    private void runCycle(int number, Stopwatch running) throws IOException, InterruptedException {
        Duration end = CYCLE.multipliedBy(number);
        boolean kills = number % 2 == 0;
        boolean backsUp = number % CYCLES_PER_BACKUP == 0;
        try (LedgerProcess backup = backsUp ? startBackup(directory.resolve("backup-" + number)) : null;
                LedgerProcess second = ledger(1, QUICK_START)) {
            assertThat(second.awaitWork(CounterProcesses.LIMIT))
                    .as(second::lastOutput)
                    .isTrue();
            awaitWorkSharedBy(2);
            pace(running, end.minus(CYCLE.dividedBy(2)));
            assertThat(second.isAlive()).as(second::lastOutput).isTrue();
            if (kills) {
                second.kill();
            } else {
                assertThat(second.stop()).as(second::lastOutput).isTrue();
            }
            if (backup != null) {
                assertSucceeds(backup);
            }
        }
        pace(running, end);
        awaitWorkSharedBy(1);
        String sample = footprint.sample(first.pid(), directory.resolve("histogram-" + number + ".txt"));
        console.printLine(
                "%4d s  cycle %2d, %-13s %s",
                running.elapsed().toSeconds(),
                number,
                (kills ? "kill" : "stop") + (backsUp ? ", backup:" : ":"),
                sample);
    }

    private static void pace(Stopwatch running, Duration until) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(until.minus(running.elapsed()).toMillis());
    }

    /** Waits until so many instances have equal shares of the tasks, and have then processed the input that exists. */
    private void awaitWorkSharedBy(int instances) {
        int share = INPUTS.size() * PARTITIONS / instances;
        await(instances + " instance(s) share the tasks", () -> {
            Map<String, Set<TopicPartition>> members = log.topics().groupMembers(ID);
            return members.size() == instances
                    && members.values().stream().allMatch(assigned -> assigned.size() == share);
        });
        Map<TopicPartition, Long> ends = log.topics()
                .endOffsets(INPUTS.stream()
                        .flatMap(topic -> CounterProcesses.partitionsOf(log, topic).stream())
                        .toList());
        await("every task has caught up", () -> {
            Map<TopicPartition, Long> read =
                    Maps.transformValues(log.topics().lastCommittedOffsets(ID), OffsetAndMetadata::offset);
            return ends.entrySet().stream().allMatch(end -> read.getOrDefault(end.getKey(), 0L) >= end.getValue());
        });
    }

    private void await(String goal, BooleanSupplier isReached) {
        Awaitility.await(goal)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .atMost(CounterProcesses.LIMIT)
                .until(() -> {
                    assertThat(first.isAlive()).as(first::lastOutput).isTrue();
                    return isReached.getAsBoolean();
                });
    }

    private void audit() throws IOException, InterruptedException {
        // The audit's memory grows with the payments, so another process finishes the input.
        try (LedgerProcess last = ledger(0, QUICK_START, "--payments=1")) {
            assertSucceeds(last);
        }
        assertThat(kafka.audit(Optional.empty(), console)).as("the audit").isTrue();
        var skipped = new AtomicInteger();
        CommittedRecords.on(log).read(LedgerJob.FAILED_TOPIC, (key, value) -> skipped.incrementAndGet());
        assertThat(skipped.get()).as("skipped payments").isPositive();
    }

    private void verifyBackup(Path backup) {
        List<Integer> accounts = new ArrayList<>();
        Savepoint.open(backup)
                .forEach(new SavedStore<>("balances", Serdes.Integer(), Serdes.Long()), row -> accounts.add(row.key()));
        assertThat(accounts)
                .as("the accounts and the issuer in %s", backup)
                .doesNotHaveDuplicates()
                .hasSize(LedgerJob.DEFAULT_ACCOUNTS + 1);
    }

    private static void assertSucceeds(LedgerProcess process) throws InterruptedException {
        assertThat(process.awaitEnd(CounterProcesses.LIMIT))
                .as(process::lastOutput)
                .isZero();
    }

    private LedgerProcess startBackup(Path target) throws IOException {
        backups.add(target);
        List<String> arguments = new ArrayList<>(List.of("-Xmx256m", Streamwright.class.getName()));
        arguments.addAll(
                List.of("savepoint", "create", target.toString(), "-b", kafka.address(), "--application-id", ID));
        return java("backups", QUICK_START, arguments);
    }

    /** Starts a ledger. Number 0 also produces the payments. */
    private LedgerProcess ledger(int number, List<String> jvmOptions, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(Main.class.getName(), "ledger", "--failing-percent=1"));
        arguments.addAll(kafka.optionsOf(number));
        arguments.addAll(List.of(options));
        return java("ledger-" + (number + 1), jvmOptions, arguments);
    }

    private LedgerProcess java(String name, List<String> jvmOptions, List<String> arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(LedgerProcess.JAVA, "-cp", System.getProperty("java.class.path")));
        command.addAll(jvmOptions);
        command.addAll(arguments);
        var builder = new ProcessBuilder(command);
        builder.environment().remove(LedgerJob.DATABASE_VARIABLE);
        return LedgerProcess.start(builder, line -> line.contains("transactions"), directory, name);
    }
}
