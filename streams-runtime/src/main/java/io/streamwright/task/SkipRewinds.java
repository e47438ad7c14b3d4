package io.streamwright.task;

import io.streamwright.errors.StreamsException;
import io.streamwright.task.fault.Verdicts;
import io.streamwright.task.rollback.TransactionalState;

/**
 * Keeps the cost of the rewinds for skipped records linear: a repeated transaction commits where it had failed.
 *
 * <p>That is enough for input records, so none runs more than twice. Several results of one record or cache can fail with no
 * commit between them, and then the task's transactions shrink.
 *
 * <p>Confined to the task's thread.
 */
final class SkipRewinds implements TransactionalState {
    private static final int REWINDS_BEFORE_SHRINKING = 3;
    private static final int MAX_FUTILE_REWINDS = 1_000;

    private final Verdicts verdicts;
    private final TransactionSize size;

    /** The input records, timers and results of calls that the open transaction has finished. */
    private long finished;

    private long commitAt = Long.MAX_VALUE;
    private int rewindsSinceCommit;
    private long leftOutInputsBefore;

    /** Whether the timers before a record are firing. They count as part of it, so that no commit comes between. */
    private boolean isApproaching;

    SkipRewinds(Verdicts verdicts, TransactionSize size) {
        this.verdicts = verdicts;
        this.size = size;
    }

    void approachingRecord() {
        isApproaching = true;
    }

    void recordFinished() {
        isApproaching = false;
        finished++;
    }

    void stepFinished() {
        if (!isApproaching) {
            finished++;
        }
    }

    private long leftOutInputs() {
        return verdicts.leftOutInputs() - leftOutInputsBefore;
    }

    /** A record is left out when it heads its queue, which may be long before its turn. So it only counts as done. */
    private long done() {
        return finished + leftOutInputs();
    }

    /** Returns whether the transaction has left out a result, so that it should commit before more can fail. */
    boolean hasLeftOut() {
        return !isApproaching && verdicts.appliedCount() > leftOutInputs();
    }

    boolean mustCommit() {
        return done() >= commitAt || hasLeftOut();
    }

    /**
     * Prepares the repetition of the open transaction.
     *
     * @param isInRecord whether an input record was running. Otherwise the commit comes after the same work as now, so
     *     that the caches have the same updates, and a timer keeps its name
     * @throws StreamsException if the units that fail never come again
     */
    void rewinding(boolean isInRecord) {
        commitAt = Math.max(1, isInRecord ? done() + 1 : done());
        if (++rewindsSinceCommit > REWINDS_BEFORE_SHRINKING) {
            size.halve();
        }
        if (rewindsSinceCommit - verdicts.appliedCount() > MAX_FUTILE_REWINDS) {
            rewindsSinceCommit = 0;
            throw new StreamsException(
                    "a failing result cannot be skipped, because it is another one after each rewind."
                            + " Make the steps before it deterministic, or set errors.skip.scope to step");
        }
    }

    @Override
    public void sealed() {
        commitAt = commitAt > done() ? commitAt - done() : Long.MAX_VALUE;
        rewindsSinceCommit = 0;
        rewound();
    }

    @Override
    public void rewound() {
        finished = 0;
        isApproaching = false;
        leftOutInputsBefore = verdicts.leftOutInputs();
    }
}
