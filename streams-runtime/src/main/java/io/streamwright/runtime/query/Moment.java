package io.streamwright.runtime.query;

import io.streamwright.loop.Clock;

/** A time on both clocks, because the monotonic one may stand still while a machine is suspended. */
record Moment(long monotonicMs, long wallMs) {
    static Moment now(Clock clock) {
        return new Moment(clock.monotonicMs(), clock.nowMs());
    }

    /** Returns the most time that can have passed since. */
    long ageMs(Clock clock) {
        return Math.max(clock.monotonicMs() - monotonicMs, clock.nowMs() - wallMs);
    }
}
