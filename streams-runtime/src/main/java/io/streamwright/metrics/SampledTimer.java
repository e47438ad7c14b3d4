package io.streamwright.metrics;

import io.streamwright.loop.Clock;

/** Counts the calls of an operation and times a sample of them. Confined to the calling thread. */
public final class SampledTimer extends Sampler {
    private static final long NOT_TIMED = Long.MIN_VALUE;

    private final Samples nanos = new Samples();
    private long estimatedNanos;
    private long estimatedCalls;

    /** Counts a call, and returns the argument for {@link #stop}. */
    public long start() {
        return next() ? Clock.system().nanoTime() : NOT_TIMED;
    }

    /** Ends a call, and returns whether it was one of those that are timed. */
    public boolean stop(long start) {
        if (start == NOT_TIMED) {
            return false;
        }
        record(Clock.system().nanoTime() - start);
        return true;
    }

    private void record(long elapsedNanos) {
        nanos.record((double) elapsedNanos);
        estimatedNanos += elapsedNanos * (count() - estimatedCalls);
        estimatedCalls = count();
    }

    /** Returns the total duration of the calls up to the last timed one, extrapolated from the sample. */
    public long estimatedNanos() {
        return estimatedNanos;
    }

    public Samples nanos() {
        return nanos;
    }
}
