package io.streamwright.loop;

import java.util.concurrent.TimeUnit;

/** A source of time. Thread-safe. */
public interface Clock {

    /** Returns wall-clock milliseconds since the epoch, for timestamps. Not monotonic. */
    long nowMs();

    /** Returns monotonic nanoseconds since an arbitrary origin, for measuring durations. */
    long nanoTime();

    /** Returns {@link #nanoTime} in milliseconds. */
    default long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** Blocks the calling thread for a time, as {@link Pause#forMs} does. */
    default void sleep(long durationMs) {
        Pause.forMs(durationMs);
    }

    /** Returns the system clock. */
    static Clock system() {
        return SystemClock.INSTANCE;
    }
}
