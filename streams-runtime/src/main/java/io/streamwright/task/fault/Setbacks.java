package io.streamwright.task.fault;

import io.streamwright.processor.TaskId;
import io.streamwright.task.rollback.TransactionalState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a task remembers of failed units of work, so that it gets past them when it repeats its transactions. A task has none
 * until its first failure, call or timer.
 *
 * <p>The cost of the rewinds for skipped records stays linear: a repeated transaction commits where it had failed. That is
 * enough for input records, so none runs more than twice. Several results of one record or cache can fail with no commit
 * between them, and then the task's transactions shrink.
 *
 * <p>A rewind is futile if the repetition fails again without being shorter or leaving more out, as when the failing result
 * depends on the wall clock. After a few of those in a row, the transaction skips only the failing steps of its results.
 *
 * <p>Confined to the task's thread.
 */
public final class Setbacks implements TransactionalState {
    private static final int REWINDS_BEFORE_SHRINKING = 3;
    private static final int MAX_FUTILE_REWINDS = 3;
    private static final Logger LOG = LoggerFactory.getLogger(Setbacks.class);

    private final TaskId task;
    private final Verdicts verdicts = new Verdicts();
    private final LargestWrite largestWrite = new LargestWrite();
    private final PoisonSearch search;

    /** The input records, timers and results of calls that the open transaction has finished. */
    private long finished;

    private long commitAt = Long.MAX_VALUE;

    // These describe the rewinds for skips since the last commit.
    private int usefulRewinds;
    private int futileRewinds;
    private long leastDone = Long.MAX_VALUE;
    private int mostLeftOut;

    private boolean hasWarned;

    /** Whether the timers before a record are firing. They count as part of it, so that no commit comes between. */
    private boolean isApproaching;

    /** Starts in a transaction that has finished this many input records. */
    public Setbacks(TaskId task, long finishedRecords) {
        this.task = task;
        this.search = new PoisonSearch(task, verdicts, largestWrite);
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
     * @param delaysWork whether the repetition will lack some of the work, so that other units may fail in its place
     * @return whether the repetition should also be smaller
     */
    public boolean rewindingToSkip(boolean isInRecord, boolean delaysWork) {
        commitAt = Math.max(1, isInRecord ? done() + 1 : done());
        if (delaysWork || done() < leastDone || verdicts.appliedCount() > mostLeftOut) {
            leastDone = Math.min(leastDone, done());
            mostLeftOut = verdicts.appliedCount();
            futileRewinds = 0;
            return ++usefulRewinds > REWINDS_BEFORE_SHRINKING;
        }
        if (++futileRewinds == MAX_FUTILE_REWINDS && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "task {} skips only the failing step of a result, because the result differs after each rewind."
                            + " To skip it whole, make the steps before it deterministic (logged once)",
                    task);
        }
        return false;
    }

    /** Returns whether a rewind can be expected to undo a failing result or timer. */
    public boolean canUndoResults() {
        return futileRewinds < MAX_FUTILE_REWINDS;
    }

    @Override
    public void sealed() {
        commitAt = commitAt > done() ? commitAt - done() : Long.MAX_VALUE;
        usefulRewinds = 0;
        futileRewinds = 0;
        leastDone = Long.MAX_VALUE;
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
