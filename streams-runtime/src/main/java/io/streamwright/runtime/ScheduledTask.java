package io.streamwright.runtime;

import io.streamwright.task.Task;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A task with its worker's scheduling state: how far it has exceeded its time slices (turns), whether it has
 * uncommitted input, and when its status must next be published.
 *
 * <p>Confined to the worker's thread. Times are milliseconds of a monotonic clock.
 */
final class ScheduledTask {
    /**
     * The most excess processing time that a task must make up by skipping time slices, so that one very slow record
     * does not stall it for long.
     */
    private static final long MAX_OVERRUN_MS = 1_000;

    /**
     * The most unused time that a task can save for a later overrun. A task with little work thus does not skip time
     * slices after a garbage collection or preemption that happened to fall into one of them.
     */
    private static final long MAX_SAVED_MS = 250;

    /** How long the changes of a busy task may wait for a report, whatever {@code poll.ms} is. Beyond that it could seem to stand still. */
    private static final long MAX_REPORT_DELAY_MS = 1_000;

    /** How often a task at rest is reported. Its metrics tick with the reports. */
    private static final long REST_INTERVAL_MS = 1_000;

    private final Task task;
    private final TaskMeter meter;
    private final int memberSince;
    private final StandIn standIn;

    private @Nullable Map<TopicPartition, Long> offsetsAtLastFailure;
    private long overrunMs;

    private long recordsAtCommit;
    private long reportDueMs = Long.MIN_VALUE;
    private long reportedMs;
    private boolean hasChanged;
    private boolean isReportedAsBusy;

    /** The {@link Task#settledVersion} at the last report; empty if that reported a change, which its cached parts may have missed. */
    private OptionalLong restVersion = OptionalLong.empty();

    ScheduledTask(Task task, TaskMeter meter, int memberSince, StandIn standIn) {
        this.task = task;
        this.meter = meter;
        this.memberSince = memberSince;
        this.standIn = standIn;
    }

    /** Returns the {@link Ownership#memberSince} under which the task was opened. */
    int memberSince() {
        return memberSince;
    }

    Task task() {
        return task;
    }

    TaskMeter meter() {
        return meter;
    }

    /**
     * Records the duration of a time slice. The task makes up for time beyond {@link Task#TURN_MS} by skipping later
     * slices, unless it has left as much unused in earlier ones.
     */
    void ranFor(long elapsedMs) {
        long maxSavedMs = task.recordsAndResults() > 0 ? MAX_SAVED_MS : 0; // the steps of opening save nothing
        overrunMs = Math.clamp(overrunMs + elapsedMs - Task.TURN_MS, -maxSavedMs, MAX_OVERRUN_MS);
        changed();
    }

    /**
     * Returns whether the task must skip this time slice because it overran earlier ones, and if so deducts the slice
     * from the overrun. A record cannot be interrupted, so this is how tasks with fast and slow records get equal time.
     */
    boolean skipTurn() {
        if (overrunMs < Task.TURN_MS) {
            return false;
        }
        overrunMs -= Task.TURN_MS;
        return true;
    }

    /** Gives the task a turn, and returns whether it had work. */
    boolean step(long nowMs) {
        return standIn.call(task.id(), () -> task.view().runAsTask(() -> task.step(nowMs)));
    }

    void commit(long nowMs) {
        recordsAtCommit = task.recordsAndResults();
        ifOpen(open -> open.commit(nowMs));
    }

    /** Calls the task outside its turn, unless it is closed. */
    void ifOpen(Consumer<Task> action) {
        standIn.run(task.id(), () -> {
            if (!task.isClosed()) {
                task.view().runAsTask(() -> {
                    action.accept(task);
                    return true;
                });
                changed();
            }
        });
    }

    /** Returns whether the task has processed a record or the result of a call since its last scheduled commit. */
    boolean hasUncommittedInput() {
        return task.recordsAndResults() > recordsAtCommit;
    }

    /** Notes a failure, and returns whether it is the first since the task's committed offsets last advanced. */
    boolean noteFailure() {
        Map<TopicPartition, Long> offsets = task.committedOffsets();
        boolean first = !offsets.equals(offsetsAtLastFailure);
        offsetsAtLastFailure = offsets;
        return first;
    }

    /** Marks the task's status as changed, so that the worker publishes it at the next opportunity. */
    void changed() {
        hasChanged = true;
    }

    /**
     * Returns whether the task's status must be published now. If so, the next report is due after {@code intervalMs},
     * or sooner if the task changes. Changes of a task that stays busy wait for the interval, or until it has no uncommitted work:
     * under load, reporting every turn would take a fifth of the worker's time.
     *
     * <p>A task is at rest while it stays settled and sees no new progress upstream. Nobody waits for its reports then, which would be
     * half of an idle worker's work, so most are left out.
     */
    boolean takeReportDue(long nowMs, long intervalMs) {
        boolean isBusy = task.isCommitting() || task.committableSinceMs() != Long.MAX_VALUE;
        if (nowMs < reportDueMs && (!hasChanged || (isBusy && isReportedAsBusy))) {
            return false;
        }
        OptionalLong version = hasChanged ? OptionalLong.empty() : task.settledVersion();
        if (version.isPresent() && version.equals(restVersion) && nowMs - reportedMs < REST_INTERVAL_MS) {
            reportDueMs = nowMs + intervalMs;
            return false;
        }
        restVersion = version;
        reportedMs = nowMs;
        hasChanged = false;
        isReportedAsBusy = isBusy;
        reportDueMs = nowMs + (isBusy ? Math.min(intervalMs, MAX_REPORT_DELAY_MS) : intervalMs);
        return true;
    }
}
