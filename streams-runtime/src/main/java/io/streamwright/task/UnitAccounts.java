package io.streamwright.task;

import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Setbacks;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.graph.WorkSource.Unit;
import io.streamwright.task.rollback.TransactionalState;
import org.apache.kafka.common.TopicPartition;

/**
 * Does the bookkeeping around each unit of a task's work.
 *
 * <p>A unit gets its own allowance of results, takes room in the {@link TransactionBudget}, and counts for the {@link Setbacks} once it has
 * finished. A record takes its room when it starts, and any other unit when its source has confirmed that there was one.
 *
 * <p>Confined to the task's thread.
 */
final class UnitAccounts implements TransactionalState {
    private final TaskContext context;
    private final RecordFaults faults;
    private final TransactionBudget budget;

    private long records;
    private long recordsAtSeal;
    private boolean isInRecord;

    UnitAccounts(TaskContext context, RecordFaults faults, TransactionBudget budget) {
        this.context = context;
        this.faults = faults;
        this.budget = budget;
    }

    /** Runs the next unit of a source, and returns whether there was one. */
    boolean runNextOf(WorkSource source) {
        budget.startEmission();
        Unit unit = source.runNext();
        if (unit == Unit.NONE) {
            return false;
        }
        if (unit != Unit.RECORD) {
            budget.size.taken();
        }
        faults.check();
        if (unit == Unit.STEP) {
            context.setbacks().stepFinished();
        }
        return true;
    }

    /** Notes a record that enters the graph, from the input or from a source. */
    void recordStarted(TopicPartition partition, long offset) {
        budget.startEmission();
        budget.size.taken();
        Setbacks setbacks = context.setbacksIfAny();
        if (setbacks != null) {
            setbacks.search().taken(partition, offset);
        }
        isInRecord = true;
    }

    void recordFinished() {
        isInRecord = false;
        context.recordFinished();
        records++;
    }

    /** Returns whether a record has started and not finished. After a failure, that holds until the rewind. */
    boolean isInRecord() {
        return isInRecord;
    }

    /** Returns the number of records processed, aborted ones included. */
    long records() {
        return records;
    }

    boolean hasRecordsSinceSeal() {
        return records != recordsAtSeal;
    }

    @Override
    public void sealed() {
        recordsAtSeal = records;
    }

    @Override
    public void rewound() {
        isInRecord = false;
    }
}
