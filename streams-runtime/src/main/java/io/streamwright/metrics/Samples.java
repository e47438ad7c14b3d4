package io.streamwright.metrics;

import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MeasurableStat;
import org.apache.kafka.common.metrics.MetricConfig;
import org.jspecify.annotations.Nullable;

/**
 * Recent measurements, from which a {@link MetricGroup} publishes an average or an extreme. Until it does, they are
 * discarded.
 *
 * <p>Thread-safe. Recording takes a lock and reads the clock, so call it once per batch or through a {@link Sampler}.
 */
public final class Samples {
    private final List<MeasurableStat> stats = new ArrayList<>();
    private @Nullable MetricConfig config;

    public synchronized void record(double value) {
        if (config != null) {
            long nowMs = Clock.system().nowMs();
            for (MeasurableStat stat : stats) {
                stat.record(config, value, nowMs);
            }
        }
    }

    /** Feeds later measurements to {@code stat}, and returns a thread-safe reader of it. */
    synchronized Measurable feed(MeasurableStat stat, MetricConfig windows) {
        config = windows;
        stats.add(stat);
        return (_, nowMs) -> {
            synchronized (this) {
                return stat.measure(windows, nowMs);
            }
        };
    }
}
