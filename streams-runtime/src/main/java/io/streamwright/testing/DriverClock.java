package io.streamwright.testing;

import io.streamwright.loop.Clock;
import java.util.concurrent.TimeUnit;

/**
 * A manually advanced clock, confined to the driver's thread.
 *
 * <p>Retry backoffs advance only monotonic time, so they fire no wall-clock punctuation.
 */
final class DriverClock implements Clock {
    private long wallMs;
    private long passedNanos;

    DriverClock(long wallMs) {
        this.wallMs = wallMs;
    }

    /** Advances wall-clock time only. */
    void advance(long byMs) {
        wallMs += byMs;
    }

    /** Advances monotonic time only. */
    void pass(long byMs) {
        passedNanos += TimeUnit.MILLISECONDS.toNanos(byMs);
    }

    @Override
    public long nowMs() {
        return wallMs;
    }

    @Override
    public long nanoTime() {
        return passedNanos;
    }
}
