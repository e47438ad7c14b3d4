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
    private final MetricConfig windows;
    private final Deque<Reading> windowStarts = new ArrayDeque<>(2);

    /** @param unit the amount of {@code whole} that the result refers to, and the smallest divisor */
    private RecentRatio(LongSupplier part, LongSupplier whole, long unit, MetricConfig windows) {
        this.part = part;
        this.whole = whole;
        this.unit = unit;
        this.windows = windows;
        advance(Clock.system().monotonicMs());
    }

    /** Returns a ratio that is NaN while neither counter grows. */
    static RecentRatio of(LongSupplier part, LongSupplier whole, MetricConfig windows) {
        return new RecentRatio(part, whole, 1, windows);
    }

    static RecentRatio perSecond(LongSupplier count, MetricConfig windows) {
        return new RecentRatio(count, Clock.system()::monotonicMs, SECOND_MS, windows);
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
        long wholeGrowth = whole.getAsLong() - oldest.whole();
        advance(Clock.system().monotonicMs()); // the owner of the counters may be stuck
        return unit == 1 && wholeGrowth == 0 ? Double.NaN : (double) partGrowth * unit / Math.max(unit, wholeGrowth);
    }

    private record Reading(long atMs, long part, long whole) {}
}
