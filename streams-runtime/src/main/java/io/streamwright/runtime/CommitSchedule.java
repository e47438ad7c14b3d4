package io.streamwright.runtime;

import io.streamwright.task.Task;
import io.streamwright.transaction.committer.Gathering;
import io.streamwright.transaction.committer.HandOverPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts the commits of a worker's tasks together, and together with those of the other workers, so that they can share
 * a transaction.
 *
 * <p>The first task that is due starts a group, once the previous one has ended. The others join it, unless they
 * have a long commit interval and are less than halfway through it. A task is normally due one commit interval after its first uncommitted record:
 *
 * <ul>
 *   <li>If the worker has caught up, it is due earlier. Waiting would only add latency.
 *   <li>If the worker lags behind the log, a small transaction is due later, because caches then merge more updates.
 *   <li>Unless it lags, it leaves a pause after the last group. The readers of that group's repartition records then join the next
 *       one and not the one after it, and the brokers get fewer transactions.
 * </ul>
 *
 * <p>The end of a window makes all tasks due at once, and one transaction for their results would hold up new records
 * for seconds. So while input keeps arriving, tasks without any join a few at a time, oldest first.
 *
 * <p>With a {@link HandOverPlan}, the tasks join stage by stage. Readers first work on their offers, while the tasks that
 * have already joined wait.
 *
 * <p>Owner: the worker. Times are milliseconds of a monotonic clock.
 */
final class CommitSchedule {
    /** How often a task of a worker that has caught up may commit within one commit interval. */
    private static final int EARLY_COMMITS_PER_INTERVAL = 5;

    /** Commits outside the last group, such as those of tasks with their own ids, show whether the log has time to spare. */
    private static final int MAX_IN_FLIGHT_FOR_EARLY_COMMITS = 2;

    /**
     * The size of uncommitted store writes below which a lagging worker uses its lowest commit rate. Beyond this size,
     * a longer transaction loses more time to cache misses than it saves by committing less often.
     */
    private static final long SMALL_TRANSACTION_BYTES = 2L << 20;

    private static final long NEVER = Long.MAX_VALUE;

    private static final int MIN_TASKS_WITHOUT_INPUT = 16;

    /** The most groups over which the tasks without input are spread. */
    private static final int MAX_SPREAD = 32;

    /** Under a light load, many groups have no input, although the next record is about to arrive. */
    private static final long EXPECTS_INPUT_MS = 1_000;

    private final Gathering.Attendee groups;
    private final HandOverPlan handOver;
    private final LongSupplier clockMs;

    /** The tasks that have offered records left. */
    private final List<Task> readers = new ArrayList<>();

    /** The call that waits for them. */
    private Gathering.@Nullable Call unanswered;

    private long readUntilMs;
    private boolean readersHaveInput;

    private long lastStartMs = Long.MIN_VALUE;
    private long expectsInputUntilMs = Long.MIN_VALUE;
    private long nextDueMs = NEVER;

    CommitSchedule(Gathering.Attendee groups, HandOverPlan handOver, LongSupplier clockMs) {
        this.groups = groups;
        this.handOver = handOver;
        this.clockMs = clockMs;
    }

    /** Starts the commits that are due, and returns whether there was one, or a task was offered records. */
    boolean commitDue(List<ScheduledTask> tasks) {
        long nowMs = clockMs.getAsLong();
        Gathering.Call call = unanswered;
        boolean offered = false;
        if (call == null) {
            if (!groups.isCalled()) {
                nextDueMs = groups.mustWait() ? NEVER : earliestDueMs(tasks);
                if (nextDueMs > nowMs) {
                    return false;
                }
            }
            call = groups.join(nowMs);
            offered = call.stage() > 0 && offer(tasks, call.stage(), nowMs);
        }
        if (awaitsReaders(nowMs)) {
            unanswered = call;
            nextDueMs = readUntilMs;
            return offered;
        }
        unanswered = null;
        boolean committed = false;
        for (ScheduledTask scheduled : nextGroup(tasks, call, nowMs)) {
            scheduled.commit(nowMs);
            committed = true;
            lastStartMs = nowMs;
        }
        groups.responded(call);
        nextDueMs = nowMs; // for the tasks that did not join
        return committed;
    }

    private boolean offer(List<ScheduledTask> tasks, int stage, long nowMs) {
        for (ScheduledTask scheduled : tasks) {
            Task task = scheduled.task();
            if (handOver.stageOf(task.id()) == stage && task.offer(groups::accept)) {
                readers.add(task);
                scheduled.changed();
            }
        }
        readUntilMs = nowMs + Gathering.READING_MS;
        return !readers.isEmpty();
    }

    private boolean awaitsReaders(long nowMs) {
        readersHaveInput = false;
        readers.removeIf(task -> {
            boolean isDone = nowMs >= readUntilMs
                    || !task.isRunning()
                    || !task.handedInput().hasMore();
            if (isDone) {
                task.handedInput().stop();
            } else {
                readersHaveInput |= task.inputs().queues().nonEmptyCount() > 0;
            }
            return isDone;
        });
        return !readers.isEmpty();
    }

    /** Returns whether a task leaves its turn to the readers that its commit waits for. It works while the group is sent. */
    boolean holdsBack(Task task) {
        return readersHaveInput && task.isCommitting();
    }

    private long earliestDueMs(List<ScheduledTask> tasks) {
        long dueMs = NEVER;
        WorkerLoad load = null;
        for (ScheduledTask scheduled : tasks) {
            if (scheduled.task().committableSinceMs() != NEVER) {
                load = load == null ? WorkerLoad.of(tasks) : load;
                dueMs = Math.min(dueMs, dueMs(scheduled.task(), load, tasks.size()));
            }
        }
        return dueMs;
    }

    private long dueMs(Task task, WorkerLoad load, int tasks) {
        long intervalMs = task.commitIntervalMs();
        long regularMs = task.committableSinceMs() + intervalMs;
        if (intervalMs > Task.MAX_INTERVAL_FOR_EARLY_OUTPUT_MS) {
            return regularMs;
        }
        if (load.lagging()) {
            return task.uncommittedBytes() < SMALL_TRANSACTION_BYTES
                    ? regularMs + Math.min((tasks - 1) * intervalMs, task.maxCommitDelayMs())
                    : regularMs;
        }
        boolean isEarly = load.caughtUp() && load.inFlight() < MAX_IN_FLIGHT_FOR_EARLY_COMMITS;
        return Math.max(
                isEarly ? lastStartMs + intervalMs / EARLY_COMMITS_PER_INTERVAL : regularMs,
                groups.pauseEndMs(intervalMs / 2));
    }

    private List<ScheduledTask> nextGroup(List<ScheduledTask> tasks, Gathering.Call call, long nowMs) {
        List<ScheduledTask> group = new ArrayList<>();
        List<ScheduledTask> withoutInput = new ArrayList<>();
        for (ScheduledTask scheduled : tasks) {
            if (joinsGroup(scheduled.task(), nowMs)
                    && call.includes(handOver.stageOf(scheduled.task().id()))) {
                (scheduled.hasUncommittedInput() ? group : withoutInput).add(scheduled);
            }
        }
        if (!group.isEmpty()) {
            expectsInputUntilMs = nowMs + EXPECTS_INPUT_MS;
        } else if (nowMs >= expectsInputUntilMs) {
            return withoutInput;
        }
        withoutInput.sort(Comparator.comparingLong(scheduled -> scheduled.task().committableSinceMs()));
        int limit = Math.max(MIN_TASKS_WITHOUT_INPUT, tasks.size() / MAX_SPREAD);
        group.addAll(withoutInput.subList(0, Math.min(limit, withoutInput.size())));
        return group;
    }

    private static boolean joinsGroup(Task task, long nowMs) {
        long sinceMs = task.committableSinceMs();
        return sinceMs != NEVER
                && (task.commitIntervalMs() <= Task.MAX_INTERVAL_FOR_EARLY_OUTPUT_MS
                        || task.handedInput().isUncommitted()
                        || nowMs - sinceMs >= task.commitIntervalMs() / 2);
    }

    /** Returns when {@link #commitDue} must be called again, unless a task changes or the worker is woken before. */
    long nextDueMs() {
        return nextDueMs;
    }

    void close() {
        groups.leave();
    }
}
