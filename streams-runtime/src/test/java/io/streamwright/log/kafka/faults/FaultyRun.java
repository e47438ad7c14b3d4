package io.streamwright.log.kafka.faults;

import com.google.common.base.Stopwatch;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.kafka.SlowSends;
import io.streamwright.log.kafka.WrappedClients;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of one seed. Two instances of {@link Orders}, with standbys, work off a backlog and more input, while they are restarted, lose their disks
 * and are backed up. Later the backup is restored, and they run again. All of that meets faults, which end before each judgement.
 *
 * <p>Confined to one thread.
 */
final class FaultyRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FaultyRun.class);
    private static final int BACKLOG = 6_000;
    private static final int ORDERS_PER_ROUND = 1_000;
    private static final int ATTEMPTS_WITH_FAULTS = 6;
    /** After this time the next round begins, with a backlog or in the middle of a restore. */
    private static final Duration ROUND_LIMIT = Duration.ofSeconds(5);

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(200);
    private static final Duration COMMAND_BACKOFF = Duration.ofSeconds(1);
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(2);

    private final FaultyCluster cluster;
    private final Path directory;
    private final FaultCounts counts;
    private final Random random;
    private final Orders orders;
    private final OrdersJudge judge;
    private final FaultDraw draw;
    private final LogProvider faultyLog;
    private final Map<String, Object> settings;
    private final boolean replacesThreads;
    private final Map<String, RestartedInstance> instances = new TreeMap<>();
    private final List<ClusterFaults> clusterFaults = new ArrayList<>();

    private Path backup;

    enum Step {
        RESTART,
        LOSE_A_DISK,
        LOSE_BOTH_DISKS,
        BACK_UP
    }

    FaultyRun(FaultyCluster cluster, long seed, Path directory, FaultCounts counts) {
        this.cluster = cluster;
        this.directory = directory;
        this.backup = directory;
        this.counts = counts;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.orders = new Orders("seed-" + seed + "-app", random.nextInt(4) == 0);
        this.judge = new OrdersJudge(cluster, orders);
        this.draw = new FaultDraw(seed, counts);
        Optional<Admin> closedAdmin =
                random.nextInt(4) == 0 ? Optional.empty() : Optional.of(FaultyAdmin.closedClient(cluster));
        this.faultyLog = new WrappedClients(real -> new FaultyClients(real, draw, closedAdmin));
        this.replacesThreads = seed % 2 != 0;
        this.settings = cluster.settingsOf(orders.id());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("num.standby.replicas", 1);
        settings.put("num.stream.threads", 1 + random.nextInt(4));
        if (random.nextBoolean()) { // the workers then get lanes of their own
            settings.put("producer.interceptor.classes", SlowSends.class.getName());
        }
        if (random.nextInt(5) == 0) {
            settings.put("transaction.scope", "task");
        }
        cluster.decideRequests(orders.id(), type -> ClusterFaults.fateOf(type, draw, counts));
    }

    /** Runs the application through these steps, in a random order, and judges it. */
    void process(Step... wanted) throws IOException {
        List<Step> steps = new ArrayList<>(List.of(wanted));
        Collections.shuffle(steps, random);
        try (var feed = new OrdersFeed(cluster, orders, BACKLOG + steps.size() * ORDERS_PER_ROUND)) {
            feed.write(BACKLOG);
            startRound();
            startAll();
            awaitRound();
            for (Step step : steps) {
                startRound();
                feed.write(ORDERS_PER_ROUND);
                take(step);
                startAll();
                awaitRound();
            }
        }
        judge();
    }

    private void take(Step step) throws IOException {
        LOG.info("{} takes the step {}", orders.id(), step);
        String name = random.nextBoolean() ? "a" : "b";
        switch (step) {
            case RESTART -> stop(name);
            case LOSE_A_DISK -> loseDisk(name);
            case LOSE_BOTH_DISKS -> {
                loseDisk("a");
                loseDisk("b");
            }
            case BACK_UP ->
                repeat("backups", attempt -> {
                    backup = directory.resolve("backup-" + attempt);
                    Savepoints.of(settings, faultyLog).create(backup);
                });
        }
    }

    /** Goes back to the backup, and judges the restored topics and the application that continues from them. */
    void restore() {
        stopAll();
        startRound();
        Savepoint savepoint = Savepoint.open(backup);
        repeat(
                "restores",
                attempt -> Savepoints.of(settings, faultyLog)
                        .restore(savepoint, RestoreOptions.defaults().overwriting()));
        calm();
        judge.checkRestored();
        startRound();
        startAll();
        awaitRound();
        judge();
    }

    /** Repeats a command until it reports success, as its user would. The later attempts meet no faults. */
    private void repeat(String commands, IntConsumer command) {
        Stopwatch calmFor = Stopwatch.createUnstarted();
        for (int attempt = 1; ; attempt++) {
            try {
                command.accept(attempt);
                counts.happened(commands
                        + (calmFor.isRunning() ? " that succeeded after the faults" : " that succeeded among faults"));
                return;
            } catch (RuntimeException failure) {
                if (calmFor.elapsed().compareTo(COMMAND_LIMIT) > 0) {
                    throw new AssertionError(commands + " keep failing without faults", failure);
                }
                LOG.info("{} repeats a command", orders.id(), failure);
                counts.happened(commands + " that failed");
            }
            if (attempt == ATTEMPTS_WITH_FAULTS) {
                calm();
                calmFor.start();
            }
            Uninterruptibles.sleepUninterruptibly(COMMAND_BACKOFF);
        }
    }

    private void startRound() {
        draw.startRound();
        if (clusterFaults.isEmpty()) {
            clusterFaults.add(new ClusterFaults(cluster, orders.id(), random.nextLong(), counts));
        }
    }

    private void calm() {
        draw.calm();
        clusterFaults.forEach(ClusterFaults::close);
        clusterFaults.clear();
    }

    /** Lets the faults act until all instances run and the input is committed, or the time of a round is over. */
    private void awaitRound() {
        Stopwatch watch = Stopwatch.createStarted();
        Map<TopicPartition, Long> ends = judge.endsOf(orders.input());
        while (watch.elapsed().compareTo(ROUND_LIMIT) < 0
                && !(instances.values().stream().allMatch(each -> each.running().isPresent())
                        && judge.hasCommitted(ends))) {
            Uninterruptibles.sleepUninterruptibly(PROGRESS_INTERVAL);
        }
    }

    private void judge() {
        calm();
        LOG.info("{} is judged", orders.id());
        judge.check(List.copyOf(instances.values()));
    }

    private void startAll() {
        for (String name : List.of("a", "b")) {
            instances.computeIfAbsent(name, any -> new RestartedInstance(() -> create(name)));
        }
    }

    private StreamsApp create(String name) {
        counts.happened("starts of an instance");
        Map<String, Object> own = new TreeMap<>(settings);
        own.put("state.dir", directory.resolve(name).toString());
        own.put("client.id", orders.id() + "-" + name);
        var app = new StreamsApp(orders.topology(), new StreamsConfig(own), faultyLog);
        if (replacesThreads) {
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
        }
        return app;
    }

    private void stop(String name) {
        instances.remove(name).close();
    }

    private void stopAll() {
        List.copyOf(instances.keySet()).forEach(this::stop);
    }

    private void loseDisk(String name) throws IOException {
        stop(name);
        if (Files.exists(directory.resolve(name))) {
            MoreFiles.deleteRecursively(directory.resolve(name), RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    @Override
    public void close() {
        calm();
        stopAll();
        cluster.deleteTopics(orders.id());
    }
}
