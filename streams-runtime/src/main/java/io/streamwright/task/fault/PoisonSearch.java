package io.streamwright.task.fault;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.BatchRejectedException;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.TaskId;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.transaction.FailedWork.Exhaustion;
import io.streamwright.transaction.FailedWork.SearchStep;
import io.streamwright.transaction.TransactionError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a record that repeatedly aborts its transaction, by bisection. Each retry takes half as many records until one
 * is isolated. The other records are committed along the way, and that one gets a {@linkplain Verdicts verdict}.
 *
 * <p><b>Rule: a verdict needs proof, or a record that has exhausted the handler by itself.</b> Proof is an error that only a
 * record can cause. Without it, a probe must show that the log commits, and the record must then fail again in the same way.
 * Until then the search only makes transactions smaller, which costs no record.
 *
 * <p><b>Rule: a failed commit points to a unit only if that was all the work in it.</b> So the results and punctuations that time
 * makes due count as units too, and wait for the next transaction when this one {@link #isFull}. Cached updates belong to their
 * record.
 *
 * <p>Input and timers come again in the same order, so a count identifies the suspects. The result of a call comes again when
 * its call ends, possibly many commits later. So those are tracked by their ids, and the search lasts until they are back.
 *
 * <p>Confined to the task's thread.
 */
public final class PoisonSearch implements TransactionalState {
    /** Stands for the unit of work that cannot be left out, such as a punctuation. No record is blamed in its place. */
    public static final Object NO_RECORD = new Object();

    /** Stands for a cached update that cannot be left out. The unit that has written it is blamed, once that runs alone. */
    public static final Object ITS_WRITER = new Object();

    /** Ends the probes of a task whose failing unit is another one after each rewind. */
    private static final int MAX_PROBES_PER_COMMIT = 128;

    private static final int MAX_PROBED_FAILURES = 1_024;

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
    private final LargestWrite largestWrite;

    /** The failures after which the task has probed, oldest first. It does no work until the probe has succeeded. */
    private final Set<Failure> probed = new LinkedHashSet<>();

    private int probesSinceCommit;
    /** The number of records and other units of work since the last completed commit. */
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

    /** Whether a wall-clock punctuation has had an effect since the last commit. It need not come again, so it is not counted. */
    private boolean hasPunctuated;

    private boolean isSuspectsTurn;

    /** Whether what was taken last is a result whose id is not known yet. */
    private boolean awaitsResult;

    /** Identifies what was taken last; null if it was an input record. */
    private @Nullable Object lastStep;

    /** The results of calls in {@link #taken}, of which the first {@link #sealedResults} are committing. */
    private final List<Object> results = new ArrayList<>();

    /** The uncommitted results of calls that may have caused the last refusal. */
    private final Set<Object> suspectResults = new HashSet<>();

    private int sealedResults;
    private int commitsSinceRefusal;

    PoisonSearch(TaskId task, Verdicts verdicts, LargestWrite largestWrite) {
        this.largestWrite = largestWrite;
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
        awaitsResult = false;
    }

    /** Counts the result of a call or a timer. */
    public void takeStep(Object id, boolean isResultOfCall) {
        if (isResultOfCall) {
            results.add(id);
        }
        taken++;
        lastStep = id;
        awaitsResult = false;
    }

    /** Counts a result that time has made due, and that is about to be {@linkplain #emitting emitted}. */
    public void takeResult() {
        takeStep(NO_RECORD, false);
        awaitsResult = isActive();
    }

    /** Notes the id of a result that an operator starts to emit. */
    public void emitting(Supplier<Object> id) {
        if (awaitsResult) {
            lastStep = id.get();
            awaitsResult = false;
        }
    }

    /** Notes that a punctuation has had an effect. */
    public void punctuated(PunctuationType type) {
        switch (type) {
            case STREAM_TIME -> takeStep(NO_RECORD, false);
            case WALL_CLOCK_TIME -> hasPunctuated = true;
        }
    }

    /** Returns true once after wall-clock punctuations have committed alone, or frequent ones would keep the suspect from running. */
    public boolean takeSuspectsTurn() {
        boolean isTurn = isSuspectsTurn;
        isSuspectsTurn = false;
        return isTurn;
    }

    /** Returns whether the transaction has reached the record limit set to isolate a poison record, and must commit. */
    public boolean isFull() {
        return taken >= limit || (hasPunctuated && limit == 1);
    }

    /** See {@link io.streamwright.transaction.FailedWork#suspectOf}. */
    public Optional<Object> suspectOf(TransactionError error) {
        return culpritOf(error).map(Verdicts::stableId);
    }

    private Optional<Object> culpritOf(TransactionError error) {
        return error.unit()
                .filter(unit -> !unit.equals(ITS_WRITER))
                .or(() -> loneUnit(error))
                .filter(unit -> !unit.equals(NO_RECORD) && !unit.equals(ITS_WRITER));
    }

    /** Returns the unit that a failed commit points to. The count is exact only once transactions run one at a time. */
    private Optional<Object> loneUnit(TransactionError error) {
        if (!isActive() || taken > 1 || hasPunctuated) {
            return Optional.empty();
        }
        return largestWrite
                .unit()
                .filter(unit -> error.isAboutSize() && !unit.equals(ITS_WRITER))
                .or(this::lastTaken)
                .filter(unit -> !verdicts.hasLeftOut(unit));
    }

    private Optional<Object> lastTaken() {
        if (taken == 0) {
            return Optional.empty();
        }
        return Optional.of(lastStep != null ? lastStep : Verdicts.idOf(requireNonNull(lastPartition), lastOffset));
    }

    /** See {@link io.streamwright.transaction.FailedWork#search}. */
    public SearchStep refused(TransactionError error, Exhaustion exhaustion) {
        boolean isHandlerExhausted = exhaustion != Exhaustion.NONE;
        Optional<Object> culprit = culpritOf(error);
        boolean isSmaller = narrow(isHandlerExhausted || (error.provesBadRecord() && abortsInARow > 0));
        if (culprit.isEmpty() && !isSmaller) {
            return SearchStep.NONE;
        }
        if (error.provesBadRecord()) {
            boolean needsMoreAttempts = culprit.isEmpty()
                    || (error.cause() instanceof BatchRejectedException
                            && ++rejectionsAlone <= REJECTIONS_BEFORE_VERDICT);
            return needsMoreAttempts ? SearchStep.REPEAT : condemn(culprit.orElseThrow(), error.cause());
        }
        return isHandlerExhausted ? condemnAfterProbe(culprit, error, exhaustion) : SearchStep.REPEAT;
    }

    /**
     * Makes the next transaction smaller, and returns whether it did. A first abort is taken as transient.
     *
     * @param triesOneRecord whether halving would take too many attempts without a commit
     */
    private boolean narrow(boolean triesOneRecord) {
        suspectResults.retainAll(new HashSet<>(results));
        boolean isRepeated = isActive() || !suspectResults.isEmpty();
        if (suspectResults.isEmpty()) {
            suspectResults.addAll(results);
        }
        abortsInARow++;
        commitsSinceRefusal = 0;
        if (taken == 0 || !(isRepeated || triesOneRecord)) {
            return false;
        }
        long before = limit;
        suspects = taken;
        limit = triesOneRecord ? 1 : Math.max(1, Math.min(before, taken) / 2);
        if (limit < taken) {
            LOG.warn("task {} aborts again, records={}: retrying with {}", task, taken, limit);
        }
        return limit < before;
    }

    private SearchStep condemnAfterProbe(Optional<Object> culprit, TransactionError error, Exhaustion exhaustion) {
        var failure = new Failure(culprit.map(Verdicts::stableId), error.cause().getClass());
        // A commit that fails with one record repeats the failure of the larger one that began with it.
        if (exhaustion == Exhaustion.BY_SUSPECT
                && culprit.isPresent()
                && (probed.remove(failure)
                        || (error.unit().isEmpty() && probed.remove(new Failure(Optional.empty(), failure.type))))) {
            return condemn(culprit.get(), error.cause());
        }
        if (++probesSinceCommit > MAX_PROBES_PER_COMMIT) {
            return SearchStep.NONE;
        }
        probed.add(failure);
        if (probed.size() > MAX_PROBED_FAILURES) {
            probed.remove(probed.iterator().next());
        }
        return SearchStep.PROBE;
    }

    private SearchStep condemn(Object unit, Throwable cause) {
        Exception error = cause instanceof Exception exception ? exception : new StreamsException(cause);
        if (!verdicts.add(new Verdicts.Verdict(unit, error, List.of(), false))) {
            return SearchStep.NONE;
        }
        probesSinceCommit = 0;
        suspectResults.clear();
        LOG.warn(
                "task {} aborts because of a single record, which goes to the processing handler: {}",
                task,
                cause.toString());
        return SearchStep.VERDICT;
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
        isSuspectsTurn = hasPunctuated && limit == 1;
        hasPunctuated = false;
        probesSinceCommit = 0;
        probed.removeIf(failure -> failure.unit.isEmpty());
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
        hasPunctuated = false;
        awaitsResult = false;
        taken = 0;
        results.clear();
        sealedResults = 0;
    }

    /** A type of error, and the unit that has caused it; empty if the transaction had several. */
    private record Failure(Optional<Object> unit, Class<?> type) {}
}
