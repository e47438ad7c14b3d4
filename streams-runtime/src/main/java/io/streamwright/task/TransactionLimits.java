package io.streamwright.task;

import io.streamwright.task.fault.PoisonSearch;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.transaction.TaskWriter;

/**
 * Decides when a task must stop adding work to its transaction.
 *
 * <p>Each reason is stated once, in the first of these methods that it applies to. Each includes those above it:
 *
 * <ol>
 *   <li>{@link TaskWriter#isFull}, which also pauses a large emission;
 *   <li>{@link #isFullAfterRecord}, which is cheap enough to check after every record;
 *   <li>{@link #isFull}, which is checked between batches of records;
 *   <li>{@link #mayOverlap}, which applies while the previous transaction is committing.
 * </ol>
 *
 * <p>Confined to the task's thread.
 */
final class TransactionLimits {
    /**
     * The number of results that operators may emit before a full cache or output buffer postpones the rest to the next
     * transaction. This keeps ordinary, small output in order.
     */
    private static final int SMALL_EMISSION = 64;

    private static final long MAX_KEPT_INPUT_BYTES = 16 << 20;

    private final TaskContext context;
    private final TaskSettings settings;
    private final RecordFaults faults;
    private final PoisonSearch search;
    private final SkipRewinds skips;
    private final TransactionSize size;
    private final CacheLimit cacheLimit;
    private final TaskWriter writer;

    TransactionLimits(
            TaskContext context,
            TaskSettings settings,
            RecordFaults faults,
            SkipRewinds skips,
            TransactionSize size,
            CacheLimit cacheLimit,
            TaskWriter writer) {
        this.context = context;
        this.settings = settings;
        this.faults = faults;
        this.search = context.search();
        this.skips = skips;
        this.size = size;
        this.cacheLimit = cacheLimit;
        this.writer = writer;
    }

    private boolean isFullAfterRecord() {
        return writer.isFull() || context.isCommitRequested() || search.isFull() || skips.mustCommit() || size.isFull();
    }

    /** Returns whether the transaction must commit before it takes another record. */
    boolean isFull() {
        long maxBytes = settings.uncommittedMaxBytes();
        return isFullAfterRecord() || (maxBytes >= 0 && context.uncommittedBytes() > maxBytes);
    }

    /**
     * Returns whether the task may process more records while its previous transaction is still committing. After a
     * failure transactions run one at a time, so that attempts are counted exactly and an abort points to the records
     * of one transaction.
     */
    boolean mayOverlap() {
        return !isFull() && mayRiskRewind();
    }

    /** Returns whether the task may do work that depends on a commit whose outcome is open. */
    boolean mayRiskRewind() {
        return !search.isActive()
                && !faults.hasFailedSinceCommit()
                && !context.stores().needsRebuild();
    }

    /** Returns whether a batch of records must end with the record that was just processed. */
    boolean endsBatch() {
        return isFullAfterRecord() || context.clocks().isPaused();
    }

    /** Returns how much processed input the task may keep for a rewind. */
    long maxKeptInputBytes() {
        long maxBytes = settings.uncommittedMaxBytes();
        return maxBytes < 0 ? MAX_KEPT_INPUT_BYTES : Math.min(MAX_KEPT_INPUT_BYTES, maxBytes);
    }

    /** Returns whether the caches must be flushed before the next record. */
    boolean isCacheFull() {
        return context.cachedUpdates() >= cacheLimit.maxUpdates();
    }

    /** Returns whether operators that have emitted this many results must leave the rest to the next transaction. */
    boolean pausesEmission(int results) {
        return size.isFull() || skips.hasLeftOut() || (results >= SMALL_EMISSION && (writer.isFull() || isCacheFull()));
    }
}
