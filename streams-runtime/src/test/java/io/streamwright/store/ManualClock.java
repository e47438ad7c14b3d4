package io.streamwright.store;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Starts at the real time, which dates the store's files. */
final class ManualClock implements Clock {
    private long nowMs = System.currentTimeMillis();

    void advance(Duration time) {
        nowMs += time.toMillis();
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }
}
