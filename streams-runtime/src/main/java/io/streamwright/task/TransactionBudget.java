package io.streamwright.task;

import io.streamwright.bytes.HeapShare;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Setbacks;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.transaction.TaskWriter;

/**
 * Decides how much work a task's transaction takes.
 *
 * <p><b>Rule: a transaction ends when it has used up its memory or its units of work, and no step that a commit cannot
 * interrupt takes more than a tenth of the transaction timeout.</b>
 *
 * <ul>
 *   <li>Memory is the task's share of the output buffer, and of {@code statestore.uncommitted.max.bytes}, which counts store writes
 *       and cached updates. What a single step adds beyond the heap continues on disk.
 *   <li>Units are input records, timers and results. They are unlimited until a transaction times out ({@link
 *       TransactionSize}) or a unit fails ({@link Setbacks}).
 *   <li>The steps are the flush of the caches, which happens early if it would take too long, and the emission of results
 *       such as closed windows, whose rest waits for the next transaction.
 * </ul>
 *
 * <p>Confined to the task's thread.
 */
final class TransactionBudget {
    /** An emission is shorter still, so that the worker's other tasks get their turns. */
    static final long MAX_EMISSION_MS = 1_000;

    private static final int MAX_EMISSION_RESULTS = 10_000;

    /** So few results or updates are cheap: memory never splits such an emission, and such a flush shows the cost of an update. */
    private static final int FEW = 64;

    private static final long MAX_KEPT_INPUT_BYTES = HeapShare.KEPT_INPUT_OF_A_TASK.bytes();
    private static final long MAX_UNCHECKED_BYTES = HeapShare.UNCHECKED_WRITES.bytes();

    final TransactionSize size;

    private final TaskContext context;
    private final RecordFaults faults;
    private final TaskWriter writer;
    private final long maxBytes;
    private final long stepMs;

    private long maxCachedUpdates;
    private long checkedWrittenBytes;
    private int emittedResults;
    private long emissionStartMs;

    TransactionBudget(TaskContext context, TaskSettings settings, RecordFaults faults, TaskWriter writer) {
        this.context = context;
        this.faults = faults;
        this.writer = writer;
        this.size = context.rollback().register(new TransactionSize());
        this.maxBytes = settings.uncommittedMaxBytes() < 0 ? Long.MAX_VALUE : settings.uncommittedMaxBytes();
        this.stepMs = Math.max(1, settings.transactionTimeoutMs() / 10);
        commitEvery(settings.commitIntervalMs());
    }

    /**
     * Starts over with the limit on cached updates. It starts unlimited for a long interval, by which the user asks for fewer
     * updates, and for 0, which flushes after every record anyway.
     */
    void commitEvery(long intervalMs) {
        boolean probes = intervalMs > 0 && intervalMs <= Task.MAX_ADAPTIVE_INTERVAL_MS;
        maxCachedUpdates = probes ? FEW / 2 : Long.MAX_VALUE;
    }

    /** Returns whether the transaction must commit before it takes another record. Checked between batches of records. */
    boolean isFull() {
        return isFullAfterRecord() || faults.isFull() || context.uncommittedBytes() > maxBytes;
    }

    /** Returns the part of {@link #isFull} that is cheap enough to check after every record. */
    boolean isFullAfterRecord() {
        Setbacks setbacks = context.setbacksIfAny();
        return writer.isFull()
                || ((context.isCommitRequested() || size.isFull()) && !faults.isInTrial())
                || (setbacks != null && setbacks.mustCommit())
                || isFullAfterLargeWrites();
    }

    /** Small records can update large rows, so one batch of records could fill the heap. */
    private boolean isFullAfterLargeWrites() {
        long writtenBytes = context.cursor().writtenBytes();
        if (writtenBytes - checkedWrittenBytes < MAX_UNCHECKED_BYTES) {
            return false;
        }
        checkedWrittenBytes = writtenBytes;
        return context.uncommittedBytes() > maxBytes;
    }

    /**
     * Returns whether the task may do work that depends on a commit whose outcome is open. After a failure, transactions run
     * one at a time, so that attempts are counted exactly and an abort points to the records of one transaction.
     */
    boolean mayRiskRewind() {
        Setbacks setbacks = context.setbacksIfAny();
        return (setbacks == null || !setbacks.search().isActive())
                && !faults.hasFailedSinceCommit()
                && !context.stores().needsRebuild();
    }

    /** Returns how much processed input the task may keep for a rewind. */
    long maxKeptInputBytes() {
        return Math.min(MAX_KEPT_INPUT_BYTES, maxBytes);
    }

    /** Returns whether the caches must be flushed before the next record. */
    boolean isCacheFull() {
        return context.cachedUpdates() >= maxCachedUpdates;
    }

    /** Learns from a flush how many updates fit into a step. One that fits never lowers the limit, since a small flush is mostly overhead. */
    void flushed(long updates, long elapsedMs) {
        if (updates > 0) {
            long fitting = Math.max(1, updates * stepMs / Math.max(1, elapsedMs));
            maxCachedUpdates = elapsedMs > stepMs ? fitting : Math.max(maxCachedUpdates, fitting);
        }
    }

    /** Starts the emission of the next input record, timer or commit. */
    void startEmission() {
        emittedResults = 0;
    }

    /** Returns whether an operator may emit one more result, and counts it if so. The first is always allowed. */
    boolean takeResult() {
        if (emittedResults == 0) {
            emissionStartMs = context.clock().monotonicMs();
        } else if (pausesEmission()) {
            return false;
        }
        emittedResults++;
        size.taken();
        Setbacks setbacks = context.setbacksIfAny();
        if (setbacks != null) {
            setbacks.search().takeResult();
        }
        return true;
    }

    /** Returns whether the search for a poison record admits no more work, not even what time has made due. */
    boolean isIsolating() {
        Setbacks setbacks = context.setbacksIfAny();
        return setbacks != null && setbacks.search().isFull();
    }

    private boolean pausesEmission() {
        Setbacks setbacks = context.setbacksIfAny();
        return emittedResults >= MAX_EMISSION_RESULTS
                || size.isFull()
                || (setbacks != null && setbacks.hasLeftOut())
                || (emittedResults >= FEW && (writer.isFull() || isCacheFull()))
                || context.clock().monotonicMs() - emissionStartMs > Math.min(stepMs, MAX_EMISSION_MS);
    }
}
