package io.streamwright.metrics;

import io.streamwright.loop.Clock;

/**
 * Estimates the time that a node spends on its records from a sample of them, without the time of the nodes that it
 * forwards to. Confined to the task's thread, except for {@link #nanos}.
 */
public final class BusyTimer {
    private final Sampler calls = new Sampler();

    private boolean isTiming;
    private long sampleNanos;
    private long estimatedCalls;
    private long estimatedNanos;

    /** Creates a timer that takes its samples at the pace of a node's metrics. */
    public BusyTimer(MetricGroup node) {
        node.sampleWith(calls);
    }

    /** Starts the work on a record. */
    public void start() {
        isTiming = calls.next();
        resume();
    }

    /** Stops the clock while other nodes run. */
    public void pause() {
        if (isTiming) {
            sampleNanos += Clock.system().nanoTime();
        }
    }

    /** Continues after {@link #pause}. */
    public void resume() {
        if (isTiming) {
            sampleNanos -= Clock.system().nanoTime();
        }
    }

    /** Ends the work on a record. A sample stands for all records since the previous one. */
    public void stop() {
        if (isTiming) {
            pause();
            estimatedNanos += sampleNanos * (calls.count() - estimatedCalls);
            estimatedCalls = calls.count();
            sampleNanos = 0;
            isTiming = false;
        }
    }

    /** Returns the estimated total. Other threads may see a slightly older number. */
    public long nanos() {
        return estimatedNanos;
    }
}
