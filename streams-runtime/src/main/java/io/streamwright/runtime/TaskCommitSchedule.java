package io.streamwright.runtime;

import com.google.common.collect.EvictingQueue;
import com.google.common.primitives.Longs;
import io.streamwright.task.Task;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Commits a worker's tasks one by one, oldest work first.
 *
 * <p>A commit is normally due one commit interval after the transaction's first record. Each task has a transaction of
 * its own, and a commit costs a broker as much as thousands of records, so the schedule follows the load:
 *
 * <ul>
 *   <li>A worker that has caught up commits early while few commits are in flight. Waiting would only add latency.
 *   <li>A worker that lags behind the log limits its commit rate. Its latency depends on how fast it catches up.
 *   <li>The commits in flight are limited, because a saturated broker would finish all of them late.
 * </ul>
 *
 * <p>The limits delay a commit by at most {@link Task#maxCommitDelayMs}.
 *
 * <p>Owner: the worker. Times are milliseconds of a monotonic clock.
 */
final class TaskCommitSchedule implements CommitSchedule {

    private static final int MAX_IN_FLIGHT_FOR_EARLY_COMMITS = 2;
    private static final int COMMITS_PER_INTERVAL_WHILE_LAGGING = 8;
    private static final int MAX_IN_FLIGHT = 16;
    private static final long NEVER = Long.MAX_VALUE;

    private final LongSupplier clockMs;

    /** Start times of the latest commits, oldest first. */
    private final EvictingQueue<Long> recentStartsMs = EvictingQueue.create(COMMITS_PER_INTERVAL_WHILE_LAGGING);

    private long lastStartMs = Long.MIN_VALUE;
    private long nextDueMs = NEVER;

    TaskCommitSchedule(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    @Override
    public boolean commitDue(List<ScheduledTask> tasks) {
        boolean committed = false;
        while (commitOldestDue(tasks, clockMs.getAsLong())) {
            committed = true;
        }
        return committed;
    }

    @Override
    public long nextDueMs() {
        return nextDueMs;
    }

    private boolean commitOldestDue(List<ScheduledTask> tasks, long nowMs) {
        WorkerLoad load = WorkerLoad.of(tasks);
        ScheduledTask oldest = null;
        long oldestSinceMs = NEVER;
        nextDueMs = NEVER;
        for (ScheduledTask scheduled : tasks) {
            long sinceMs = scheduled.task().committableSinceMs();
            long dueMs = sinceMs == NEVER ? NEVER : dueMs(scheduled, sinceMs, load);
            nextDueMs = Math.min(nextDueMs, dueMs);
            if (dueMs <= nowMs && sinceMs < oldestSinceMs) {
                oldest = scheduled;
                oldestSinceMs = sinceMs;
            }
        }
        if (oldest == null) {
            return false;
        }
        recentStartsMs.add(nowMs);
        lastStartMs = nowMs;
        oldest.commit(nowMs);
        return true;
    }

    private long dueMs(ScheduledTask scheduled, long sinceMs, WorkerLoad load) {
        long intervalMs = scheduled.task().commitIntervalMs();
        long regularMs = sinceMs + intervalMs;
        long latestMs = regularMs + scheduled.task().maxCommitDelayMs();
        if (load.inFlight() >= MAX_IN_FLIGHT) {
            return latestMs;
        }
        if (load.lagging()
                && intervalMs <= Task.MAX_INTERVAL_FOR_EARLY_OUTPUT_MS
                && scheduled.task().uncommittedBytes() < SMALL_TRANSACTION_BYTES) {
            return Longs.constrainToRange(lastStartMs + intervalMs, regularMs, latestMs);
        }
        if (load.lagging() && recentStartsMs.remainingCapacity() == 0) {
            return Longs.constrainToRange(recentStartsMs.element() + intervalMs, regularMs, latestMs);
        }
        if (load.caughtUp()
                && load.inFlight() < MAX_IN_FLIGHT_FOR_EARLY_COMMITS
                && intervalMs <= Task.MAX_INTERVAL_FOR_EARLY_OUTPUT_MS) {
            return scheduled.commitStartedMs() + intervalMs / EARLY_COMMITS_PER_INTERVAL;
        }
        return regularMs;
    }
}
