package io.streamwright.harness.broker;

import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.ProcessPause;
import io.streamwright.harness.broker.LocalBroker.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** A {@link LocalBroker} for tests, with temporary data and short timeouts. Not thread-safe. */
public final class KafkaBroker implements AutoCloseable {
    /** The rack of the shared broker. */
    public static final String RACK = "rack-1";

    private static final List<String> JVM_OPTIONS = List.of(
            "-Xmx384m",
            "-XX:MetaspaceSize=128m",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseTransparentHugePages",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote"); // shortens the start

    /** Add nothing here that changes what a broker does for an application. A {@link LocalCluster} has none of these. */
    private static final Map<String, String> SETTINGS = Map.of(
            // Fewer files, for a shorter start.
            "offsets.topic.num.partitions", "2",
            "transaction.state.log.num.partitions", "2",
            // Timers that tests would otherwise wait for.
            "group.initial.rebalance.delay.ms", "0",
            "group.min.session.timeout.ms", "500",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "250",
            "broker.session.timeout.ms", "1500",
            "broker.heartbeat.interval.ms", "300",
            "log.cleaner.backoff.ms", "500",
            // The timestamps of tests count from 0, and their records must not age faster than current ones.
            "log.retention.ms", "-1",
            "log.roll.ms", "10000000000000");

    private static @Nullable KafkaBroker shared;

    private final Node node;
    private final Path directory;
    private final LocalBroker broker;

    private KafkaBroker(Node node) {
        this.node = node;
        try {
            directory = Files.createTempDirectory("streamwright-broker-");
            broker = LocalBroker.launch(directory, node, JVM_OPTIONS, KafkaLauncher.classPath());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        unchecked(broker::awaitServing);
    }

    /** Returns the broker that the tests of this process share, and must leave running. The first call starts it. */
    public static synchronized KafkaBroker shared() {
        if (shared == null) {
            shared = start(Map.of("broker.rack", RACK));
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close, "close-broker"));
        }
        return shared;
    }

    /**
     * Starts a broker, which the caller closes.
     *
     * @param settings additional broker settings
     * @param listeners additional listeners, each with its name and address
     */
    public static KafkaBroker start(Map<String, String> settings, String... listeners) {
        int port = FreePorts.next();
        int controllerPort = FreePorts.next();
        Map<String, String> all = overrides(settings, port, BrokerSettings.listeners(port, controllerPort), listeners);
        return new KafkaBroker(new Node(Uuid.randomUuid(), port, controllerPort, all));
    }

    /** Starts another broker of this cluster, without a controller. The caller closes it. */
    public KafkaBroker startPeer(int nodeId, Map<String, String> settings, String... listeners) {
        int port = FreePorts.next();
        Map<String, String> all = overrides(settings, port, BrokerSettings.listener(port), listeners);
        all.put("process.roles", "broker");
        all.put("node.id", Integer.toString(nodeId));
        return new KafkaBroker(new Node(node.clusterId(), port, node.controllerPort(), all));
    }

    private static Map<String, String> overrides(
            Map<String, String> settings, int port, String ownListeners, String[] moreListeners) {
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.put("listeners", String.join(",", Lists.asList(ownListeners, moreListeners)));
        all.putAll(settings);
        all.computeIfPresent("advertised.listeners", (name, others) -> BrokerSettings.listener(port) + "," + others);
        return all;
    }

    /** Returns its address, for {@code bootstrap.servers}. */
    public String address() {
        return broker.address();
    }

    /** Returns how many lines of its log contain this text. */
    public long countLogLines(String text) {
        return logLines(text).size();
    }

    /** Returns the lines of its log that contain this text. */
    public List<String> logLines(String text) {
        try (Stream<String> lines = Files.lines(broker.logFile())) {
            return lines.filter(line -> line.contains(text)).toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public String endOfLog() {
        return broker.endOfLog();
    }

    /** Freezes its process for a time, as a long garbage collection would, and returns after that. */
    public void pause(Duration length) {
        unchecked(() -> ProcessPause.pause(broker.pid(), length));
    }

    public void stop() {
        unchecked(broker::stop);
    }

    public void kill() {
        unchecked(broker::kill);
    }

    /** Starts it again after {@link #stop} or {@link #kill}, with its data. */
    public void start() {
        unchecked(broker::restart);
    }

    /** Kills it and deletes its data. */
    @Override
    public void close() {
        kill();
        unchecked(() -> MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE));
    }

    /** Tests control brokers from lambdas and field initializers, which cannot throw checked exceptions. */
    private static void unchecked(Action action) {
        try {
            action.run();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a broker", interrupt);
        }
    }

    private interface Action {
        void run() throws IOException, InterruptedException;
    }
}
