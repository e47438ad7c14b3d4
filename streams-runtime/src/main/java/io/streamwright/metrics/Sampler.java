package io.streamwright.metrics;

/**
 * Counts frequent events and selects a few of them for measurement.
 *
 * <p>After a {@link #restart}, which a {@link MetricGroup} calls once a second, the next event is selected. The gaps
 * then double up to a limit. Rare events are therefore all measured, and frequent ones cost an increment each.
 *
 * <p>Confined to the thread on which the events occur, except for {@link #count}.
 */
public class Sampler {
    /** A prime, so that a periodic pattern in the input is not always sampled at the same place. */
    private static final int MAX_GAP = 1021;

    private long count;
    private long nextSample = Long.MAX_VALUE;
    private int gap;

    /** Counts an event, and returns whether to measure it. Selects none before the first {@link #restart}. */
    public final boolean next() {
        if (++count < nextSample) {
            return false;
        }
        gap = Math.min(MAX_GAP, 2 * gap + 1);
        nextSample = count + gap;
        return true;
    }

    /** Returns the number of events. Other threads may see a slightly older number. */
    public final long count() {
        return count;
    }

    final void restart() {
        gap = 0;
        nextSample = 0;
    }
}
