package io.streamwright.benchmarks;

import com.google.common.collect.Streams;
import com.google.common.io.Files;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.Trial;
import java.io.File;
import java.io.IOException;

/**
 * What an engine has used to work off a backlog, or a part of one. Figures from Linux's {@code /proc} are NaN elsewhere.
 *
 * @param appCpuSeconds includes the three kinds of threads that follow
 * @param stateBytes the size of the state directory at the end
 * @param writtenBytes all that the JVM has written to files
 * @param compactedBytes what the threads of RocksDB have read
 */
record BacklogCost(
        int records,
        double seconds,
        double brokerCpuSeconds,
        double appCpuSeconds,
        double jitSeconds,
        double gcSeconds,
        double rocksDbSeconds,
        double stateBytes,
        double writtenBytes,
        double compactedBytes,
        double peakRssMegabytes) {
    /** Completes the given figures with the totals of a running JVM. */
    static BacklogCost read(Trial trial, long pid, int records, double seconds, double brokerCpuSeconds)
            throws IOException {
        return new BacklogCost(
                records,
                seconds,
                brokerCpuSeconds,
                Throughput.cpuOf(pid),
                JvmThreads.COMPILERS.cpuSeconds(pid),
                JvmThreads.COLLECTORS.cpuSeconds(pid),
                JvmThreads.ROCKSDB.cpuSeconds(pid),
                (double) sizeOf(trial.directory().resolve("state").toFile()),
                JvmThreads.writtenBytesOfAll(pid),
                JvmThreads.ROCKSDB.readBytes(pid),
                Throughput.peakRssOf(pid));
    }

    /** A file that RocksDB deletes meanwhile counts as empty. */
    private static long sizeOf(File directory) {
        return Streams.stream(Files.fileTraverser().breadthFirst(directory))
                .mapToLong(File::length)
                .sum();
    }

    /** Returns the cost since an earlier reading. The state's size and the peak RSS remain those of this reading. */
    BacklogCost since(BacklogCost start) {
        return new BacklogCost(
                records - start.records,
                seconds - start.seconds,
                brokerCpuSeconds - start.brokerCpuSeconds,
                appCpuSeconds - start.appCpuSeconds,
                jitSeconds - start.jitSeconds,
                gcSeconds - start.gcSeconds,
                rocksDbSeconds - start.rocksDbSeconds,
                stateBytes,
                writtenBytes - start.writtenBytes,
                compactedBytes - start.compactedBytes,
                peakRssMegabytes);
    }

    double jitPercent() {
        return 100 * jitSeconds / appCpuSeconds;
    }

    double recordsPerSecond() {
        return records / seconds;
    }

    double cpuSecondsPerMillion() {
        return 1e6 * (appCpuSeconds + brokerCpuSeconds) / records;
    }
}
