package io.streamwright.runtime;

import com.google.common.math.LongMath;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Starts the commits of a worker's tasks when they are due by time.
 *
 * <p>Owner: the worker. Times are milliseconds of a monotonic clock.
 */
final class CommitScheduler {
    private static final long NEVER = Long.MAX_VALUE;

    private final LongSupplier clockMs;

    private long nextDueMs = NEVER;

    CommitScheduler(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** Starts the commits that are due, and returns whether there was one. */
    boolean commitDue(List<ScheduledTask> tasks) {
        long nowMs = clockMs.getAsLong();
        boolean committed = false;
        nextDueMs = NEVER;
        for (ScheduledTask scheduled : tasks) {
            long dueMs = LongMath.saturatedAdd(
                    scheduled.task().committableSinceMs(), scheduled.task().commitIntervalMs());
            if (dueMs <= nowMs) {
                scheduled.commit(nowMs);
                nowMs = clockMs.getAsLong();
                committed = true;
            } else {
                nextDueMs = Math.min(nextDueMs, dueMs);
            }
        }
        return committed;
    }

    /** Returns when {@link #commitDue} must be called again, unless a task changes before. */
    long nextDueMs() {
        return nextDueMs;
    }
}
