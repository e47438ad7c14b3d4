package io.streamwright.benchmarks.trial;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * The resources that a running engine's JVM holds.
 *
 * @param threads Java threads, which excludes those of the garbage collector, the compilers and RocksDB
 * @param sockets NaN without Linux's {@code /proc}
 * @param connections of each open Kafka client, by client id
 * @param requests those that each of these clients has sent since it was opened
 */
public record Footprint(
        int threads,
        double sockets,
        double liveHeapMegabytes,
        Map<String, Long> connections,
        Map<String, Long> requests) {
    /** Runs the engine until the driver asks for the result. */
    @SuppressWarnings("try") // the engine runs on its own threads
    static Footprint measure(Trial trial, Semaphore requests) throws Exception {
        try (AutoCloseable engine = trial.engine().start(trial)) {
            requests.acquire();
            return take();
        }
    }

    static Footprint take() throws IOException, JMException {
        System.gc();
        return new Footprint(
                ManagementFactory.getThreadMXBean().getThreadCount(),
                countSockets(),
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / (double) (1 << 20),
                byClient("connection-count"),
                byClient("request-total"));
    }

    private static Map<String, Long> byClient(String metric) throws JMException {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        Map<String, Long> values = new TreeMap<>();
        for (String type : List.of("consumer-metrics", "producer-metrics", "admin-client-metrics")) {
            for (ObjectName name : server.queryNames(new ObjectName("kafka.*:type=" + type + ",client-id=*"), null)) {
                values.put(name.getKeyProperty("client-id"), ((Number) server.getAttribute(name, metric)).longValue());
            }
        }
        return values;
    }

    private static double countSockets() throws IOException {
        Path directory = Path.of("/proc/self/fd");
        if (!Files.exists(directory)) {
            return Double.NaN;
        }
        int sockets = 0;
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(directory)) {
            for (Path descriptor : descriptors) {
                sockets += isSocket(descriptor) ? 1 : 0;
            }
        }
        return sockets;
    }

    private static boolean isSocket(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (NoSuchFileException closedMeanwhile) {
            return false;
        }
    }
}
