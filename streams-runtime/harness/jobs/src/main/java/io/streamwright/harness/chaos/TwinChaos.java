package io.streamwright.harness.chaos;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.examples.Console;
import io.streamwright.harness.broker.KafkaLauncher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs the {@link Tally} on this library and on Kafka Streams through the same incidents, with a new cluster for each seed.
 *
 * <p>Each side has two instances. They run at the same time on three brokers, with the same leaders and coordinators,
 * and with only the documented ACLs. Even seeds and those with {@code lost-disk} also have DELETE on the prefix. Every
 * third seed uses kafka-clients and Kafka Streams 3.9.1. The twin gets our session timeout of 10 s. The incident
 * {@code full-disk} is skipped unless {@code unshare} can mount a tmpfs in a user namespace.
 *
 * <p>After each incident, the run restarts the instances that have stopped, waits for both sides to catch up, and
 * prints each output partition's longest silence. A seed fails if Streamwright's output is not exact, or if it creates
 * a deleted topic again. If the twin is exact, a seed also fails if only Streamwright stops in an incident, or if a
 * partition's longest silence in the seed exceeds the twin's by more than 5 s. Such a difference within one incident is
 * only marked {@code SLOWER}. A failed seed keeps its logs and topics, and makes the exit code 1.
 */
final class TwinChaos {
    /** Seven JVMs start for each seed. */
    static final List<String> JVM_OPTIONS = List.of(
            "-Xms128m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private static final String OURS = "ours";
    private static final String TWIN = "twin";
    private static final Duration START_LIMIT = Duration.ofMinutes(3);
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(75);
    private static final long POLL_MS = 250;

    private final Console console;
    private final Options options;

    TwinChaos(Console console, Options options) {
        this.console = console;
        this.options = options;
    }

    /** Runs all scenarios, and returns whether all passed. The logs and topics of the others are kept. */
    boolean run(List<TwinScenario> scenarios) throws IOException, InterruptedException {
        // The harness's own clients would warn of each retry, in between the results.
        System.getProperties().putIfAbsent("org.slf4j.simpleLogger.log.org.apache.kafka.clients", "error");
        List<Long> failed = new ArrayList<>();
        for (TwinScenario scenario : scenarios) {
            if (!passes(feasible(scenario))) {
                failed.add(scenario.seed());
            }
        }
        console.printLine(
                "%s",
                failed.isEmpty()
                        ? "all checks passed in " + scenarios.size() + " seed(s)"
                        : "A CHECK FAILED in seeds " + failed);
        return failed.isEmpty();
    }

    private TwinScenario feasible(TwinScenario scenario) throws InterruptedException {
        Optional<String> obstacle =
                scenario.has(Incident.FULL_DISK) ? SmallDisk.obstacle(options.directory) : Optional.empty();
        if (obstacle.isEmpty()) {
            return scenario;
        }
        console.printLine(
                "seed %d SKIPS %s, which needs to mount a tmpfs in a user namespace: %s",
                scenario.seed(), Incident.FULL_DISK, obstacle.get());
        return new TwinScenario(
                scenario.seed(),
                scenario.incidents().stream()
                        .filter(incident -> incident != Incident.FULL_DISK)
                        .toList());
    }

    private boolean passes(TwinScenario scenario) throws IOException, InterruptedException {
        if (scenario.incidents().isEmpty()) {
            return true;
        }
        console.printLine("%s", scenario);
        long start = System.nanoTime();
        TwinBuilds builds =
                TwinBuilds.of(scenario.clientVersion(), options.settings, console.home(), options.directory);
        Path directory = Files.createDirectory(options.directory.resolve("seed-" + scenario.seed()))
                .toRealPath();
        List<String> failures;
        try (Closer closer = Closer.create()) {
            failures = compare(scenario, builds, directory, closer).failures();
        } catch (IOException | ExecutionException | RuntimeException failure) {
            failures = List.of("the run did not finish: " + Throwables.getStackTraceAsString(failure));
        }
        failures.forEach(failure -> console.printLine("  FAILED: %s", failure));
        boolean keep = options.keepsAll || !failures.isEmpty();
        console.printLine(
                "seed %d %s after %.0f s%s",
                scenario.seed(),
                failures.isEmpty() ? "passed" : "FAILED",
                (System.nanoTime() - start) / 1e9,
                keep ? "; logs in " + directory : "");
        if (!keep) {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        return failures.isEmpty();
    }

    private TwinVerdict compare(TwinScenario scenario, TwinBuilds builds, Path directory, Closer closer)
            throws IOException, ExecutionException, InterruptedException {
        var random = new SplittableRandom(scenario.seed());
        var cluster = new SharedCluster(scenario, options, List.of(OURS, TWIN), directory, closer);
        cluster.chooseCoordinators(random);
        TwinSide ours = closer.register(side(new TallyTopics(OURS), builds.ours(), scenario, cluster, directory));
        TwinSide twin = closer.register(side(new TallyTopics(TWIN), builds.twin(), scenario, cluster, directory));
        List<TwinSide> sides = List.of(ours, twin);
        start(sides, scenario, cluster);
        var injector = new IncidentInjector(cluster, sides, random);
        for (Incident incident : scenario.incidents()) {
            console.printLine("  %tT %s: %s", System.currentTimeMillis(), incident, incident.description());
            injector.inject(incident);
            recover(sides, RECOVERY_LIMIT);
            print(ours.conclude(incident), twin.conclude(incident));
        }
        supervise(sides, TwinSide::finish, RECOVERY_LIMIT);
        var verdict = new TwinVerdict(ours.audit(), twin.audit());
        print(verdict);
        return verdict;
    }

    private static TwinSide side(
            TallyTopics topics, LedgerBuild build, TwinScenario scenario, SharedCluster cluster, Path directory) {
        List<String> arguments = new ArrayList<>(JVM_OPTIONS);
        arguments.addAll(KafkaLauncher.LOG_OPTIONS);
        arguments.add("-Djdk.net.hosts.file=" + cluster.hostsFile());
        arguments.addAll(List.of(Tally.class.getName(), topics.inputPattern(), topics.output(), topics.sharedOutput()));
        arguments.add("application.id=" + topics.application());
        arguments.addAll(cluster.clientSettings(topics.application()));
        // The defaults of these two are longer than an incident.
        arguments.add("repartition.purge.interval.ms=5000");
        if (scenario.has(Incident.NEW_TOPIC)) {
            arguments.add("metadata.max.age.ms=5000");
        }
        var instances = new TallyInstances(
                build, arguments, scenario.has(Incident.FULL_DISK), directory.resolve(topics.application()));
        return new TwinSide(topics, instances, cluster);
    }

    private void start(List<TwinSide> sides, TwinScenario scenario, SharedCluster cluster)
            throws IOException, ExecutionException, InterruptedException {
        for (TwinSide side : sides) {
            cluster.admin()
                    .createAcls(side.topics().acls(console.home(), scenario.mayDelete()))
                    .all()
                    .get();
            side.createTopics();
            if (scenario.has(Incident.DELETED_TOPIC)) {
                side.addInput(side.topics().retiredInput());
            }
            side.topics().internal().forEach(cluster.placement()::adopt);
        }
        checkState(recover(sides, START_LIMIT), "an application did not start");
        cluster.placement().restore();
        checkState(recover(sides, START_LIMIT), "an application did not follow its partitions' leaders");
        sides.forEach(TwinSide::startMeasuring);
    }

    /** Waits until all instances run, and have then caught up with the input. */
    private boolean recover(List<TwinSide> sides, Duration limit) throws IOException, InterruptedException {
        return supervise(sides, side -> side.instances()::haveStarted, limit)
                && supervise(sides, TwinSide::caughtUp, limit);
    }

    /** Restarts instances until both sides have reached a goal; returns false on timeout. */
    private boolean supervise(List<TwinSide> sides, Function<TwinSide, BooleanSupplier> goal, Duration limit)
            throws IOException, InterruptedException {
        Map<TwinSide, BooleanSupplier> open = new HashMap<>(Maps.toMap(sides, goal::apply));
        long deadline = System.nanoTime() + limit.toNanos();
        while (!open.isEmpty() && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            for (TwinSide side : sides) {
                side.instances().startMissing();
            }
            open.values().removeIf(BooleanSupplier::getAsBoolean);
        }
        open.keySet()
                .forEach(side -> console.printLine(
                        "    application '%s' has not recovered within %d s",
                        side.topics().application(), limit.toSeconds()));
        return open.isEmpty();
    }

    private void print(TwinVerdict.Effect ours, TwinVerdict.Effect twin) {
        boolean slower = ours.partitions().anyMatch(partition -> ours.outlasts(twin, partition));
        console.printLine("    Streamwright:  %s%s%n    Kafka Streams: %s", ours, slower ? " (SLOWER)" : "", twin);
    }

    private void print(TwinVerdict verdict) {
        for (int partition = 0; partition < Placement.PARTITIONS; partition++) {
            console.printLine("  %s", verdict.longestSilences(partition));
        }
        console.printLine(
                "  Streamwright is %s, and Kafka Streams is %s",
                verdict.ours().errors().isEmpty() ? "exact" : "NOT EXACT",
                verdict.twin().errors().isEmpty()
                        ? "exact"
                        : "not exact, so stops and silences are not judged: "
                                + verdict.twin().errors());
    }

    /**
     * What all seeds have in common.
     *
     * @param keepsAll whether the directories of seeds that pass are kept too
     * @param settings only for our side
     */
    record Options(
            Path directory,
            boolean keepsAll,
            String brokerClassPath,
            Map<String, String> brokerSettings,
            Map<String, String> settings) {}
}
