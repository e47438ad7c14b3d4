package io.streamwright.loop;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that only the test moves, in whole milliseconds. Thread-safe. */
public final class ManualClock implements Clock {
    private final AtomicLong monotonicMs;
    private final AtomicLong suspendedMs = new AtomicLong();

    /** Creates a clock that starts at 0. */
    public ManualClock() {
        this(0);
    }

    public ManualClock(long startMs) {
        monotonicMs = new AtomicLong(startMs);
    }

    public void advance(Duration duration) {
        advanceMs(duration.toMillis());
    }

    public void advanceMs(long durationMs) {
        monotonicMs.addAndGet(durationMs);
    }

    /** Sets the wall clock, and moves the monotonic time by as much. */
    public void setMs(long nowMs) {
        monotonicMs.set(nowMs - suspendedMs.get());
    }

    /** Moves only the wall clock, as when the machine is suspended. */
    public void suspendMs(long durationMs) {
        suspendedMs.addAndGet(durationMs);
    }

    @Override
    public long nowMs() {
        return monotonicMs.get() + suspendedMs.get();
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(monotonicMs.get());
    }
}
