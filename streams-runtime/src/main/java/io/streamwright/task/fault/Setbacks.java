package io.streamwright.task.fault;

import com.google.common.base.Throwables;
import io.streamwright.errors.StreamsException;
import io.streamwright.processor.TaskId;
import io.streamwright.task.rollback.TransactionalState;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * What a task remembers of failed units of work, so that it gets past them when it repeats its transactions. A task has none
 * until its first failure, call or timer.
 *
 * <p>The cost of the rewinds for skipped records stays linear: a repeated transaction commits where it had failed. That is
 * enough for input records, so none runs more than twice. Several results of one record or cache can fail with no commit
 * between them, and then the task's transactions shrink.
 *
 * <p>Confined to the task's thread.
 */
public final class Setbacks implements TransactionalState {
    private static final int REWINDS_BEFORE_SHRINKING = 3;
    private static final int MAX_FUTILE_REWINDS = 1_000;

    private final Verdicts verdicts = new Verdicts();
    private final LargestWrite largestWrite = new LargestWrite();
    private final PoisonSearch search;

    /** The input records, timers and results of calls that the open transaction has finished. */
    private long finished;

    private long commitAt = Long.MAX_VALUE;
    private int rewindsSinceCommit;

    /** Whether the timers before a record are firing. They count as part of it, so that no commit comes between. */
    private boolean isApproaching;

    /** Starts in a transaction that has finished this many input records. */
    public Setbacks(TaskId task, long finishedRecords) {
        this.search = new PoisonSearch(task, verdicts);
        this.finished = finishedRecords;
    }

    public Verdicts verdicts() {
        return verdicts;
    }

    public PoisonSearch search() {
        return search;
    }

    public LargestWrite largestWrite() {
        return largestWrite;
    }

    public void approachingRecord() {
        isApproaching = true;
    }

    public void recordFinished() {
        isApproaching = false;
        finished++;
    }

    public void stepFinished() {
        search.stepEnded();
        if (!isApproaching) {
            finished++;
        }
    }

    /** A record is left out when it heads its queue, which may be long before its turn. So it only counts as done. */
    private long done() {
        return finished + verdicts.leftOutInputs();
    }

    /** Returns whether the transaction has left out a result, so that it should commit before more can fail. */
    public boolean hasLeftOut() {
        return !isApproaching && verdicts.appliedCount() > verdicts.leftOutInputs();
    }

    /** Returns whether the transaction has got as far as it may, in order to skip or to isolate a unit. */
    public boolean mustCommit() {
        return done() >= commitAt || hasLeftOut() || search.isFull();
    }

    /**
     * Prepares the repetition of the open transaction without a skipped unit.
     *
     * @param isInRecord whether an input record was running. Otherwise the commit comes after the same work as now, so
     *     that the caches have the same updates, and a timer keeps its name
     * @return whether the repetition should also be smaller
     * @throws StreamsException if the units that fail never come again
     */
    public boolean rewindingToSkip(boolean isInRecord) {
        commitAt = Math.max(1, isInRecord ? done() + 1 : done());
        if (++rewindsSinceCommit - verdicts.appliedCount() > MAX_FUTILE_REWINDS) {
            rewindsSinceCommit = 0;
            throw new StreamsException(
                    "a failing result cannot be skipped, because it is another one after each rewind."
                            + " Make the steps before it deterministic, or set errors.skip.scope to step");
        }
        return rewindsSinceCommit > REWINDS_BEFORE_SHRINKING;
    }

    /** Notes that the log has rejected the transaction, and returns whether the next attempt will differ. */
    public boolean refused(Throwable cause) {
        if (Throwables.getCausalChain(cause).stream().anyMatch(RecordTooLargeException.class::isInstance)) {
            largestWrite.unit().ifPresent(search::failedIn);
        }
        return search.refused(cause);
    }

    @Override
    public void sealed() {
        commitAt = commitAt > done() ? commitAt - done() : Long.MAX_VALUE;
        rewindsSinceCommit = 0;
        finished = 0;
        isApproaching = false;
        verdicts.sealed();
        search.sealed();
    }

    @Override
    public void committed() {
        verdicts.committed();
        search.committed();
        largestWrite.committed();
    }

    @Override
    public void rewound() {
        finished = 0;
        isApproaching = false;
        verdicts.rewound();
        search.rewound();
        largestWrite.rewound();
    }
}
