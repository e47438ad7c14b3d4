package io.streamwright.runtime;

import com.google.common.primitives.Longs;
import io.streamwright.task.Task;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.transaction.committer.Gathering;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Starts the commits of a worker's tasks together, and together with those of the other workers of its lane, so that they can share
 * a transaction.
 *
 * <p><b>Rule: a task is due one commit interval after its first uncommitted record.</b> A short interval follows the load:
 * a worker that has caught up commits half an interval after its last commit has ended, and one that lags takes an interval for
 * each of its tasks, so that caches merge more updates. The first task that is due starts a bundle, once the previous one has
 * ended. The others join it, unless they are less than halfway through a long interval.
 *
 * <p>The end of a window makes all tasks due at once, and one transaction for their results would hold up new records
 * for seconds. So while input keeps arriving, tasks without any join a few at a time, oldest first.
 *
 * <p>Owner: the worker. Times are milliseconds of a monotonic clock.
 */
class CommitSchedule {
    private static final long NEVER = Long.MAX_VALUE;

    /** Beyond this size of its store writes, a longer transaction loses more to cache misses than it saves. */
    private static final long SMALL_TRANSACTION_BYTES = 2L << 20;

    private static final long MAX_DELAY_MS = 1_000;

    /** Under a light load, many bundles have no input, although the next record is about to arrive. */
    private static final long EXPECTS_INPUT_MS = 1_000;

    private static final int MIN_TASKS_WITHOUT_INPUT = 16;

    /** The most bundles over which the tasks without input are spread. */
    private static final int MAX_SPREAD = 32;

    private final Gathering.Attendee gathering;
    private final long transactionTimeoutMs;

    long nextDueMs = NEVER;
    private long lastStartMs = Long.MIN_VALUE;
    private long expectsInputUntilMs = Long.MIN_VALUE;

    CommitSchedule(Gathering.Attendee gathering, long transactionTimeoutMs) {
        this.gathering = gathering;
        this.transactionTimeoutMs = transactionTimeoutMs;
    }

    /** Called for each task that the worker has just created. */
    void opened(Task task) {
        gathering.add(task.id());
    }

    /** Called for each task that has closed and left the worker. */
    void removed(Task task) {
        gathering.remove(task.id());
    }

    /** Returns whether a task leaves its turn to others for now. */
    boolean holdsBack(Task task) {
        return false;
    }

    /** Starts the commits that are due, and returns whether there was any work. */
    boolean commitDue(List<ScheduledTask> tasks, long nowMs) {
        if (!isDue(tasks, nowMs)) {
            return false;
        }
        boolean committed = commit(tasks, task -> joins(task, nowMs), nowMs);
        gathering.responded();
        return committed;
    }

    /** Returns whether another worker has started a bundle, or this one should. */
    final boolean isDue(List<ScheduledTask> tasks, long nowMs) {
        if (gathering.isCalled()) {
            return true;
        }
        nextDueMs = gathering.mustWait() ? NEVER : earliestDueMs(tasks);
        return nextDueMs <= nowMs;
    }

    private long earliestDueMs(List<ScheduledTask> tasks) {
        boolean lags = false;
        boolean hasQueuedInput = false;
        for (ScheduledTask scheduled : tasks) {
            TaskInputs inputs = scheduled.task().inputs();
            if (scheduled.task().isRunning()) {
                lags |= inputs.isLagging() || scheduled.task().hasWorkBeforeInput();
                hasQueuedInput |= inputs.queues().nonEmptyCount() > 0;
            }
        }
        long lastCommitMs = Math.max(lastStartMs, gathering.lastEndMs());
        long earliestMs = NEVER;
        for (ScheduledTask scheduled : tasks) {
            Task task = scheduled.task();
            if (task.committableSinceMs() == NEVER) {
                continue;
            }
            long intervalMs = task.commitIntervalMs();
            long dueMs = task.committableSinceMs() + intervalMs;
            if (intervalMs <= Task.MAX_ADAPTIVE_INTERVAL_MS) {
                if (!lags && !hasQueuedInput) {
                    dueMs = lastCommitMs + intervalMs / 2;
                } else if (lags && task.uncommittedBytes() < SMALL_TRANSACTION_BYTES) {
                    long spareMs = Math.max(0, transactionTimeoutMs - intervalMs) / 4;
                    dueMs += Longs.min((tasks.size() - 1) * intervalMs, MAX_DELAY_MS, spareMs);
                }
            }
            earliestMs = Math.min(earliestMs, dueMs);
        }
        return earliestMs;
    }

    static boolean joins(Task task, long nowMs) {
        return task.commitIntervalMs() <= Task.MAX_ADAPTIVE_INTERVAL_MS
                || nowMs - task.committableSinceMs() >= task.commitIntervalMs() / 2;
    }

    /** Starts the commits of the tasks that join the bundle, and returns whether there was one. */
    final boolean commit(List<ScheduledTask> tasks, Predicate<Task> joins, long nowMs) {
        List<ScheduledTask> bundle = new ArrayList<>();
        List<ScheduledTask> withoutInput = new ArrayList<>();
        for (ScheduledTask scheduled : tasks) {
            if (scheduled.task().committableSinceMs() != NEVER && joins.test(scheduled.task())) {
                (scheduled.hasUncommittedInput() ? bundle : withoutInput).add(scheduled);
            }
        }
        if (!bundle.isEmpty()) {
            expectsInputUntilMs = nowMs + EXPECTS_INPUT_MS;
        }
        int limit = withoutInput.size();
        if (nowMs < expectsInputUntilMs) {
            withoutInput.sort(
                    Comparator.comparingLong(scheduled -> scheduled.task().committableSinceMs()));
            limit = Math.min(limit, Math.max(MIN_TASKS_WITHOUT_INPUT, tasks.size() / MAX_SPREAD));
        }
        bundle.addAll(withoutInput.subList(0, limit));
        for (ScheduledTask scheduled : bundle) {
            scheduled.commit(nowMs);
            lastStartMs = nowMs;
        }
        nextDueMs = nowMs; // for the tasks that did not join
        return !bundle.isEmpty();
    }

    /** Returns when {@link #commitDue} must be called again, unless a task changes or the worker is woken before. */
    final long nextDueMs() {
        return nextDueMs;
    }

    final void close() {
        gathering.leave();
    }
}
