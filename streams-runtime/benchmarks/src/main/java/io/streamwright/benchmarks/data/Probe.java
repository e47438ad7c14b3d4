package io.streamwright.benchmarks.data;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts the steps of the one engine in this JVM. Static, because Flink serializes user functions. Thread-safe. */
public final class Probe {
    /** Striped, so that stream threads do not contend for a counter that only the benchmark has. */
    private static final LongAdder STEPS = new LongAdder();

    private static final AtomicLong STEPS_TO_FAILURE = new AtomicLong();
    private static volatile boolean hadInput;

    private Probe() {}

    /** Reports input that causes steps only in a later stage. */
    static void input() {
        if (!hadInput) {
            hadInput = true;
        }
    }

    public static boolean hasStarted() {
        return hadInput || steps() > 0;
    }

    /** Starts counting again; no engine may be running. */
    public static void reset() {
        hadInput = false;
        STEPS.reset();
    }

    public static void step() {
        STEPS.increment();
        if (STEPS_TO_FAILURE.get() > 0 && STEPS_TO_FAILURE.decrementAndGet() == 0) {
            throw new IllegalStateException("failure injected by the benchmark");
        }
    }

    public static long steps() {
        return STEPS.sum();
    }

    /** Makes user code throw once, at this step. No engine may have run yet. */
    public static void failAt(long step) {
        STEPS_TO_FAILURE.set(step);
    }
}
