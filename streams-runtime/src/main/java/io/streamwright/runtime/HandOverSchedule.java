package io.streamwright.runtime;

import static java.util.Objects.requireNonNull;

import io.streamwright.task.HandedInput;
import io.streamwright.task.Task;
import io.streamwright.transaction.committer.HandOverPlan;
import io.streamwright.transaction.committer.StagedGathering;
import io.streamwright.transaction.committer.StagedGathering.Call;
import io.streamwright.transaction.committer.StagedGathering.StagedAttendee;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A schedule with a {@link HandOverPlan}: the tasks join a bundle stage by stage. Readers first work on their offers, while
 * the tasks that have already joined wait.
 *
 * <p>Owner: the worker.
 */
final class HandOverSchedule extends CommitSchedule {
    private final StagedAttendee stages;
    private final HandOverPlan plan;
    private final Map<Task, HandedInput> inputs = new HashMap<>();

    /** The tasks that have offered records left. */
    private final List<Task> readers = new ArrayList<>();

    /** The call that waits for them. */
    private @Nullable Call unanswered;

    private long readUntilMs;
    private boolean readersHaveInput;

    HandOverSchedule(StagedAttendee stages, long transactionTimeoutMs, HandOverPlan plan) {
        super(stages, transactionTimeoutMs);
        this.stages = stages;
        this.plan = plan;
    }

    @Override
    void opened(Task task) {
        super.opened(task);
        inputs.put(task, HandedInput.attachTo(task));
    }

    @Override
    void removed(Task task) {
        super.removed(task);
        inputs.remove(task);
        readers.remove(task);
    }

    /** A task leaves its turn to the readers that its commit waits for. It works while the bundle is sent. */
    @Override
    boolean holdsBack(Task task) {
        return readersHaveInput && task.isCommitting();
    }

    @Override
    boolean commitDue(List<ScheduledTask> tasks, long nowMs) {
        if (unanswered == null && !isDue(tasks, nowMs)) {
            return false;
        }
        Call call = unanswered == null ? stages.join(nowMs) : unanswered;
        boolean offered = unanswered == null && call.stage() > 0 && offer(tasks, call.stage(), nowMs);
        if (awaitsReaders(nowMs)) {
            unanswered = call;
            nextDueMs = readUntilMs;
            return offered;
        }
        unanswered = null;
        boolean committed = commit(
                tasks,
                task -> call.includes(plan.stageOf(task.id()))
                        && (joins(task, nowMs) || inputOf(task).isUncommitted()),
                nowMs);
        stages.responded(call);
        return committed;
    }

    private boolean offer(List<ScheduledTask> tasks, int stage, long nowMs) {
        for (ScheduledTask scheduled : tasks) {
            Task task = scheduled.task();
            if (plan.stageOf(task.id()) == stage && inputOf(task).offer(stages::accept)) {
                readers.add(task);
                scheduled.changed();
            }
        }
        readUntilMs = nowMs + StagedGathering.READING_MS;
        return !readers.isEmpty();
    }

    private boolean awaitsReaders(long nowMs) {
        readersHaveInput = false;
        readers.removeIf(task -> {
            boolean isDone =
                    nowMs >= readUntilMs || !task.isRunning() || !inputOf(task).hasMore();
            if (isDone) {
                inputOf(task).stop();
            } else {
                readersHaveInput |= task.inputs().queues().nonEmptyCount() > 0;
            }
            return isDone;
        });
        return !readers.isEmpty();
    }

    private HandedInput inputOf(Task task) {
        return requireNonNull(inputs.get(task));
    }
}
