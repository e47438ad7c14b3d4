package io.streamwright.task.fault;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.StreamsException;
import io.streamwright.log.BatchRejectedException;
import io.streamwright.processor.TaskId;
import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a record that repeatedly aborts its transaction, by bisection. Each retry takes half as many records until one
 * is isolated. The other records are committed along the way, and that one gets a {@linkplain Verdicts verdict}.
 *
 * <p>Input and timers come again in the same order, so a count identifies the suspects. The result of a call comes again when
 * its call ends, possibly many commits later. So those are tracked by their ids, and the search lasts until they are back.
 *
 * <p>Confined to the task's thread.
 */
public final class PoisonSearch implements TransactionalState {
    /** The number of consecutive aborts that are treated as transient, before the search for a poison record starts. */
    private static final int ABORTS_BEFORE_SEARCH = 1;

    /**
     * How often a transaction with a single input record may fail with a rejected batch before that record counts as
     * poison. The producer needs a few attempts to identify the rejected output record, which then goes to the
     * production exception handler.
     */
    private static final int REJECTIONS_BEFORE_VERDICT = 8;

    /** For how many commits a search waits for suspect results. A topology that is not deterministic may never repeat them. */
    private static final int MAX_COMMITS_PER_SEARCH = 10_000;

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final Logger LOG = LoggerFactory.getLogger(PoisonSearch.class);

    private final TaskId task;
    private final Verdicts verdicts;
    /** The number of input records processed since the last completed commit. */
    private long taken;

    /** How many of the records in {@link #taken} belong to the committing transaction. */
    private long sealed;

    private int abortsInARow;
    private int rejectionsAlone;

    /** The number of records after the last commit that may include the poison record; 0 if not searching. */
    private long suspects;

    private long limit = UNLIMITED;
    private @Nullable TopicPartition lastPartition;
    private long lastOffset;

    /** The innermost unit of work that was running when the transaction failed, if any. */
    private @Nullable Object failedUnit;

    /** Identifies what was taken last if it was the result of a call or a timer; null if it was an input record. */
    private @Nullable Object lastStep;

    private boolean isInStep;

    /** The steps that have aborted a transaction while they ran. Others commit before such a step comes again. */
    private final Set<Object> suspectSteps = new HashSet<>();

    /** The results of calls in {@link #taken}, of which the first {@link #sealedResults} are committing. */
    private final List<Object> results = new ArrayList<>();

    /** The uncommitted results of calls that may have caused the last refusal. */
    private final Set<Object> suspectResults = new HashSet<>();

    private int sealedResults;
    private int commitsSinceRefusal;

    public PoisonSearch(TaskId task, Verdicts verdicts) {
        this.verdicts = verdicts;
        this.task = task;
    }

    /** Counts a record of the open transaction. */
    @SuppressWarnings("ReferenceEquality") // saves storing a reference for each record
    public void taken(TopicPartition partition, long offset) {
        taken++;
        if (partition != lastPartition) {
            lastPartition = partition;
        }
        lastOffset = offset;
        lastStep = null;
    }

    /** Counts the result of a call or a timer. */
    public void takeStep(Object id, boolean isResultOfCall) {
        if (isResultOfCall) {
            results.add(id);
        }
        taken++;
        lastStep = id;
        isInStep = true;
    }

    /** Notes that the step has run without aborting the transaction. */
    public void stepEnded() {
        isInStep = false;
        suspectSteps.remove(lastStep);
    }

    /** Returns whether the transaction has reached the record limit set to isolate a poison record, and must commit. */
    public boolean isFull() {
        return taken >= limit;
    }

    /** Notes a unit of work from which a transaction error escapes. The first is the innermost. */
    public void failedIn(Object unit) {
        if (failedUnit == null) {
            failedUnit = unit;
        }
    }

    /**
     * Records that the log rejected the transaction.
     *
     * @return whether the next attempt will be smaller, or will not process the isolated record
     */
    public boolean refused(Throwable cause) {
        if (isInStep && lastStep != null) {
            return !suspectSteps.add(lastStep) && condemn(cause);
        }
        abortsInARow++;
        commitsSinceRefusal = 0;
        suspectResults.retainAll(new HashSet<>(results));
        if (suspectResults.isEmpty()) {
            suspectResults.addAll(results);
        } else {
            abortsInARow = Math.max(abortsInARow, ABORTS_BEFORE_SEARCH + 1);
        }
        boolean isSearching = suspects > 0;
        if ((taken == 0 && failedUnit == null) || (!isSearching && abortsInARow <= ABORTS_BEFORE_SEARCH)) {
            return false;
        }
        if (taken <= 1) {
            if (cause instanceof BatchRejectedException && ++rejectionsAlone <= REJECTIONS_BEFORE_VERDICT) {
                return false;
            }
            boolean wasAloneBefore = isSearching && limit == 1 && suspects == 1;
            suspects = 1;
            limit = 1;
            condemn(cause);
            if (lastStep != null) {
                suspectResults.clear();
            }
            LOG.warn(
                    "task {} aborts because of a single record, which goes to the processing handler: {}", task, cause);
            return !wasAloneBefore;
        }
        LOG.warn("task {} aborts again, records={}: retrying with half as many", task, taken);
        suspects = taken;
        limit = taken / 2;
        return true;
    }

    /** Blames the unit that threw, or else the one that was taken last. Returns whether that verdict is new. */
    private boolean condemn(Throwable cause) {
        Object unit = failedUnit != null
                ? failedUnit
                : lastStep != null ? lastStep : Verdicts.idOf(requireNonNull(lastPartition), lastOffset);
        Exception error = cause instanceof Exception exception ? exception : new StreamsException(cause);
        return verdicts.add(new Verdicts.Verdict(unit, error, List.of(), false));
    }

    /**
     * Returns whether a transaction has been rejected since the last commit, or the search for a poison record is under
     * way. The task must then run one transaction at a time.
     */
    public boolean isActive() {
        return abortsInARow > 0 || suspects > 0;
    }

    /** Notes that a commit starts, which covers all input records counted so far. */
    @Override
    public void sealed() {
        sealed = taken;
        sealedResults = results.size();
    }

    /** Excludes the records that were just committed from the search, and resets the abort count. */
    @Override
    public void committed() {
        List<Object> committed = results.subList(0, sealedResults);
        if (!suspectResults.isEmpty()) {
            committed.forEach(suspectResults::remove);
            if (++commitsSinceRefusal >= MAX_COMMITS_PER_SEARCH) {
                suspectResults.clear();
            }
        }
        committed.clear();
        sealedResults = 0;
        abortsInARow = 0;
        if (suspectResults.isEmpty()) {
            rejectionsAlone = 0;
        }
        if (suspects > 0) {
            suspects = Math.max(suspectResults.size(), suspects - sealed);
            limit = suspects == 0 ? UNLIMITED : Math.max(1, suspects / 2);
        }
        taken -= sealed;
    }

    /** Resets the record count after a rollback. */
    @Override
    public void rewound() {
        isInStep = false;
        failedUnit = null;
        taken = 0;
        results.clear();
        sealedResults = 0;
    }
}
