package io.streamwright.benchmarks;

/**
 * What an engine has used from the launch of its JVM to the last result of a backlog. Figures from Linux's {@code /proc} are NaN elsewhere.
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
    double recordsPerSecond() {
        return records / seconds;
    }

    double cpuSecondsPerMillion() {
        return 1e6 * (appCpuSeconds + brokerCpuSeconds) / records;
    }
}
