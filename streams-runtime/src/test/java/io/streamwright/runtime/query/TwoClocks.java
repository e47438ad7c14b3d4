package io.streamwright.runtime.query;

import io.streamwright.loop.Clock;

/** A clock that a test moves. */
final class TwoClocks implements Clock {
    private long wallMs;
    private long monotonicMs;

    void pass(long ms) {
        wallMs += ms;
        monotonicMs += ms;
    }

    /** Moves only the wall clock, as when the machine is suspended. */
    void suspend(long ms) {
        wallMs += ms;
    }

    @Override
    public long nowMs() {
        return wallMs;
    }

    @Override
    public long nanoTime() {
        return monotonicMs * 1_000_000;
    }
}
