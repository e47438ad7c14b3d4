package io.streamwright.benchmarks;

import com.google.common.math.Quantiles;
import io.streamwright.benchmarks.trial.Footprint;
import io.streamwright.benchmarks.trial.Latency;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The cost of running the ledger at a fixed rate.
 *
 * @param startSeconds from the launch of the JVM until the first balance of every account is visible
 * @param idle the load after the input has ended, if that was measured
 * @param droppedPercent the share of the money that came too late for its window
 */
record LedgerCost(
        double startSeconds,
        Footprint footprint,
        Load load,
        Optional<Load> idle,
        Latency latency,
        boolean keptUp,
        double droppedPercent) {
    /** The latency of an engine that processes a tenth less than it is fed grows by about this much per unit of time. */
    private static final double MAX_LATENCY_GROWTH = 0.1;

    /**
     * Returns whether an engine neither fell behind nor was still working off a backlog.
     *
     * @param latenciesMs of the payments that were due in the measured seconds, in that order
     */
    static boolean keptUp(long[] latenciesMs, int seconds) {
        int half = latenciesMs.length / 2;
        double earlierMs = Quantiles.median().compute(Arrays.copyOfRange(latenciesMs, 0, half));
        double laterMs = Quantiles.median().compute(Arrays.copyOfRange(latenciesMs, half, latenciesMs.length));
        double halfMs = seconds * 1000 / 2.0;
        return laterMs - earlierMs <= MAX_LATENCY_GROWTH * halfMs && laterMs <= halfMs;
    }

    /**
     * Rates per second in the measured interval.
     *
     * @param requests by kind
     * @param jitCores the part of the cores that the JIT compilers of application and broker take
     */
    record Load(double commits, Map<String, Double> requests, double appCores, double brokerCores, double jitCores) {
        double requestsButHeartbeats() {
            return requests.values().stream().mapToDouble(Double::doubleValue).sum()
                    - requests.getOrDefault("Heartbeat", 0.0);
        }
    }
}
