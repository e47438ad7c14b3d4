package io.streamwright.benchmarks.data;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the steps of the one engine in this JVM. Static, because Flink serializes user functions. Thread-safe. */
public final class Probe {
    private static final AtomicLong STEPS = new AtomicLong();
    private static volatile long failingStep = -1;
    private static volatile CompletableFuture<Boolean> input = new CompletableFuture<>();

    private Probe() {}

    /** Reports input that causes steps only in a later stage. */
    static void input() {
        if (!input.isDone()) {
            input.complete(true);
        }
    }

    /** Returns a future that the engine's thread completes with the first input since the last reset. */
    public static CompletableFuture<Boolean> nextInput() {
        return input;
    }

    public static boolean hasStarted() {
        return input.isDone() || steps() > 0;
    }

    /** Starts counting again; no engine may be running. */
    public static void reset() {
        input = new CompletableFuture<>();
        STEPS.set(0);
    }

    public static void step() {
        if (STEPS.incrementAndGet() == failingStep) {
            throw new IllegalStateException("failure injected by the benchmark");
        }
    }

    public static long steps() {
        return STEPS.get();
    }

    /** Makes user code throw once, at this step. */
    public static void failAt(long step) {
        failingStep = step;
    }
}
