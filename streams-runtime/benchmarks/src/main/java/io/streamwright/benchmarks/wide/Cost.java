package io.streamwright.benchmarks.wide;

import io.streamwright.benchmarks.trial.Throughput;

/** Elapsed time, and the CPU time of the measured JVM and of the broker. A figure that was not measured is NaN. */
public record Cost(double seconds, double cpuSeconds, double brokerCpuSeconds) {
    public static final Cost UNKNOWN = new Cost(Double.NaN, Double.NaN, Double.NaN);

    /** Reads the clocks. The difference of two readings is a cost, also if different processes took them. */
    public static Cost reading(long enginePid, long brokerPid) {
        return new Cost(System.currentTimeMillis() / 1e3, Throughput.cpuOf(enginePid), Throughput.cpuOf(brokerPid));
    }

    public Cost minus(Cost other) {
        return new Cost(
                seconds - other.seconds, cpuSeconds - other.cpuSeconds, brokerCpuSeconds - other.brokerCpuSeconds);
    }
}
