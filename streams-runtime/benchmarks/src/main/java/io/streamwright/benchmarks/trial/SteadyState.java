package io.streamwright.benchmarks.trial;

import java.util.List;

/**
 * What a query of Nexmark has done and used in the measured interval.
 *
 * @param nextEvents for each input partition, the number below which the output must account for all events
 */
public record SteadyState(Throughput work, double brokerBytes, List<Long> nextEvents) {
    public double recordsPerSecond() {
        return work.recordsPerSecond();
    }

    /** Returns the CPU time of application and broker together; NaN on the embedded log. */
    public double cpuSecondsPerMillion() {
        return 1e6 * (work.cpuSeconds() + work.brokerCpuSeconds()) / work.records();
    }

    public double peakRssMegabytes() {
        return work.peakRssMegabytes();
    }
}
