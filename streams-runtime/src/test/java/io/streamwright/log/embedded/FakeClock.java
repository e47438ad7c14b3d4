package io.streamwright.log.embedded;

import io.streamwright.loop.Clock;
import io.streamwright.loop.ManualClock;
import java.time.Duration;

/** A clock whose time of day a test moves; durations are real, as they only bound how long a test waits. */
final class FakeClock implements Clock {
    private final ManualClock time = new ManualClock(1_700_000_000_000L);

    void advance(Duration duration) {
        time.advance(duration);
    }

    /** Returns a view in which durations also pass only by {@link #advance}. */
    Clock withManualDurations() {
        return time;
    }

    @Override
    public long nowMs() {
        return time.nowMs();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }
}
