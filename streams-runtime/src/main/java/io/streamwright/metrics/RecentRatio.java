package io.streamwright.metrics;

import io.streamwright.loop.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;

/**
 * The growth of one counter divided by that of another, over the last sample windows. It reads the counters once per
 * window, so that incrementing them costs nothing extra. Thread-safe.
 */
final class RecentRatio implements Measurable {
    private static final long SECOND_MS = 1_000;

    private final LongSupplier part;
    private final LongSupplier whole;
    private final long unit;
    private final long leastWhole;
    private final MetricConfig windows;
    private final Deque<Reading> windowStarts = new ArrayDeque<>(2);

    /**
     * @param unit the amount of {@code whole} that the result refers to
     * @param leastWhole the smallest divisor
     */
    private RecentRatio(LongSupplier part, LongSupplier whole, long unit, long leastWhole, MetricConfig windows) {
        this.part = part;
        this.whole = whole;
        this.unit = unit;
        this.leastWhole = leastWhole;
        this.windows = windows;
        advance(Clock.system().monotonicMs());
    }

    /** Returns a ratio that is NaN while neither counter grows. */
    static RecentRatio of(LongSupplier part, LongSupplier whole, MetricConfig windows) {
        return new RecentRatio(part, whole, 1, 0, windows);
    }

    /** Returns a rate that, like Kafka's {@code Rate}, covers all sample windows but one from its start. */
    static RecentRatio perSecond(LongSupplier count, MetricConfig windows) {
        long leastMs = Math.max(SECOND_MS, (windows.samples() - 1) * windows.timeWindowMs());
        return new RecentRatio(count, Clock.system()::monotonicMs, SECOND_MS, leastMs, windows);
    }

    /** Starts a new window if the current one is over. */
    synchronized void advance(long nowMs) {
        if (windowStarts.isEmpty() || nowMs - windowStarts.getLast().atMs() >= windows.timeWindowMs()) {
            if (windowStarts.size() == windows.samples()) {
                windowStarts.removeFirst();
            }
            windowStarts.addLast(new Reading(nowMs, part.getAsLong(), whole.getAsLong()));
        }
    }

    @Override
    public synchronized double measure(MetricConfig config, long wallClockMs) {
        Reading oldest = windowStarts.getFirst();
        long partGrowth = part.getAsLong() - oldest.part();
        long wholeGrowth = Math.max(leastWhole, whole.getAsLong() - oldest.whole());
        advance(Clock.system().monotonicMs()); // the owner of the counters may be stuck
        return wholeGrowth == 0 ? Double.NaN : (double) partGrowth * unit / wholeGrowth;
    }

    private record Reading(long atMs, long part, long whole) {}
}
