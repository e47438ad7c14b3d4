package io.streamwright.benchmarks.data;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The user function that throws. Thread-safe: stream threads call it, while the trial's thread starts and stops its count. */
public final class FailingStep {
    public static final int TASK_INTERVAL_SECONDS = 4;

    private final FailureKind kind;
    private final int partitions;
    private final AtomicLong exceptions = new AtomicLong();
    private volatile long nextTaskFailureNanos = System.nanoTime();
    private volatile boolean failsTask;

    public FailingStep(FailureKind kind, int partitions) {
        this.kind = kind;
        this.partitions = partitions;
    }

    /** Starts the count of exceptions, and the failures of a task. Bad records fail at any time. */
    public void start() {
        exceptions.set(0);
        failsTask = kind == FailureKind.TASK;
    }

    /** Returns the amount unchanged, or throws. */
    public Long apply(Long key, Long amount) {
        if (kind.rejects(amount)) {
            exceptions.incrementAndGet();
            throw new IllegalArgumentException("a bad record");
        }
        if (failsTask && System.nanoTime() - nextTaskFailureNanos >= 0 && Draws.partitionOf(key, partitions) == 0) {
            nextTaskFailureNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TASK_INTERVAL_SECONDS);
            exceptions.incrementAndGet();
            throw new TaskFailure();
        }
        return amount;
    }

    /** Ends the failures of a task, and returns the number of exceptions since {@link #start}. */
    public long stop() {
        failsTask = false;
        return exceptions.get();
    }

    /** The exception that fails a task on purpose. */
    public static final class TaskFailure extends RuntimeException {
        private static final long serialVersionUID = 1;

        private TaskFailure() {
            super("failure injected by the benchmark");
        }
    }
}
