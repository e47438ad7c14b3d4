package io.streamwright.task;

import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.graph.BackgroundWork;
import io.streamwright.task.graph.OperatorSteps;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.graph.WorkUnits.EarlierEffects;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.task.time.EventTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Runs the results of calls and the timers of a task between its input records. A task has this only if a processor has such work.
 *
 * <p>Timers that a record's timestamp makes due fire before the record runs, but are its effects.
 *
 * <p>Confined to the task's thread.
 */
final class StepsBetweenRecords implements WorkSource, TransactionalState {
    final BackgroundWork work;

    private final TaskContext context;
    private final UnitAccounts accounts;
    private final EventTime time;
    private final TransactionBudget budget;
    private final OperatorSteps steps;

    // The offset of each input's last record that has fired timers.
    private final Map<InputQueue, Long> uncommitted = new HashMap<>();
    private final Map<InputQueue, Long> sealed = new HashMap<>();

    StepsBetweenRecords(
            TaskContext context, RecordFaults faults, EventTime time, TransactionBudget budget, UnitAccounts accounts) {
        this.work = context.work();
        this.context = context;
        this.accounts = accounts;
        this.time = time;
        this.budget = budget;
        this.steps = new OperatorSteps(context, faults);
    }

    @Override
    public Precedence precedence() {
        return Precedence.BETWEEN_RECORDS;
    }

    @Override
    public boolean isDue(long nowMs) {
        return untilDueMs() == 0;
    }

    @Override
    public long untilDueMs() {
        return work.untilDueMs();
    }

    /** Returns whether an operator has reached its limit of calls. */
    @Override
    public boolean holdsInput() {
        return !work.takesInput();
    }

    /** Forwards the result of a call, or fires a timer. */
    @Override
    public Unit runNext() {
        return steps.runNext() ? Unit.STEP : Unit.NONE;
    }

    @Override
    public Optional<OperatorWait> describeWait(UnaryOperator<String> labels) {
        return work.waiting(labels);
    }

    /** Returns whether a timer must fire before the queue's next record. */
    boolean makesTimerDue(InputQueue queue) {
        long dueMs = work.dueEventTimeMs();
        if (dueMs == Long.MAX_VALUE || dueMs >= queue.nextTimeMs()) {
            return false;
        }
        time.approach(queue);
        if (work.untilDueMs() != 0) {
            return false;
        }
        uncommitted.put(queue, queue.consumedOffset());
        return true;
    }

    /**
     * Fires the timers before a record beyond the task's turn, so that they are still uncommitted if the record is skipped.
     * Returns false if a commit cannot wait.
     */
    boolean fireTimers() {
        context.setbacks().approachingRecord();
        long deadlineMs = context.clock().monotonicMs() + TransactionBudget.MAX_EMISSION_MS;
        while (accounts.runNextOf(this)) {
            if (budget.isFull()
                    || context.clocks().isPaused()
                    || context.clock().monotonicMs() >= deadlineMs) {
                return false;
            }
        }
        return true;
    }

    /** Returns what has become of the timers that a record has fired. */
    EarlierEffects effectsOf(InputQueue queue, long offset) {
        if (Long.valueOf(offset).equals(sealed.get(queue))) {
            return EarlierEffects.LASTING;
        }
        return Long.valueOf(offset).equals(uncommitted.get(queue)) ? EarlierEffects.UNCOMMITTED : EarlierEffects.NONE;
    }

    @Override
    public void sealed() {
        sealed.putAll(uncommitted);
        uncommitted.clear();
    }

    @Override
    public void committed() {
        work.afterCommit();
    }

    @Override
    public void rewound() {
        uncommitted.clear();
        work.rewindingToSkip(false);
    }

    @Override
    public void closed() {
        work.close();
    }
}
