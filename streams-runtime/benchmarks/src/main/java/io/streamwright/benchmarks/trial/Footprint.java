package io.streamwright.benchmarks.trial;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/**
 * The resources that a running engine's JVM holds.
 *
 * @param threads Java threads, which excludes those of the garbage collector, the compilers and RocksDB
 * @param sockets NaN without Linux's {@code /proc}
 */
public record Footprint(int threads, double sockets, double liveHeapMegabytes) {
    /** Runs the engine until the driver asks for the result. */
    @SuppressWarnings("try") // the engine runs on its own threads
    static Footprint measure(Trial trial, Semaphore requests) throws Exception {
        try (AutoCloseable engine = trial.engine().start(trial)) {
            requests.acquire();
            System.gc();
            return new Footprint(
                    ManagementFactory.getThreadMXBean().getThreadCount(),
                    countSockets(),
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / (double) (1 << 20));
        }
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
