package io.streamwright.task;

import io.streamwright.task.rollback.TransactionalState;
import java.util.function.LongSupplier;

/**
 * Fits a task's transactions into the transaction timeout after one has exceeded it.
 *
 * <p>A timeout has one of two causes:
 *
 * <ul>
 *   <li>Processing was slow. The log's timer starts with the first write, so the lost records are processed again with
 *       their output buffered until the commit. That works even for a single record or punctuation.
 *   <li>Writing was slow, under a quota for example. The records per transaction are limited, and the limit then follows
 *       the duration of the commits. It grows slowly, because a quota lets a burst pass before it throttles.
 * </ul>
 *
 * <p>Confined to the task's thread.
 */
final class TransactionSize implements TransactionalState {
    private static final int SHRINK_FACTOR = 8;
    private static final long MAX_RECORDS_AFTER_REPEATED_TIMEOUT = 16;
    private static final long NOT_YET = Long.MAX_VALUE;

    private final long timeoutMs;
    private final boolean writerBuffers;
    private final LongSupplier clockMs;

    private long maxRecords = Long.MAX_VALUE;
    private long openRecords;
    private long sealedRecords;
    private long recordsToBuffer;
    private boolean timedOutSinceCommit;

    private long begunAtMs;
    private long writingSinceMs = NOT_YET;
    private long commitStartedMs = NOT_YET;

    /**
     * Creates an instance that does not limit transactions until one has timed out.
     *
     * @param timeoutMs the transaction timeout
     * @param writerBuffers whether no output ever reaches the log before the commit, so that only writing can be slow
     * @param clockMs a monotonic clock
     */
    TransactionSize(long timeoutMs, boolean writerBuffers, LongSupplier clockMs) {
        this.timeoutMs = timeoutMs;
        this.writerBuffers = writerBuffers;
        this.clockMs = clockMs;
    }

    void begun() {
        begunAtMs = clockMs.getAsLong();
        commitStartedMs = NOT_YET;
        writingSinceMs = buffersOutput() ? NOT_YET : begunAtMs;
    }

    /** Counts a record of the open transaction. */
    void taken() {
        openRecords++;
    }

    boolean isFull() {
        return openRecords >= maxRecords;
    }

    /**
     * Returns whether output must stay in memory until the commit starts. This applies after a timeout, so that slow
     * processing does not count against the transaction timeout again.
     */
    boolean buffersOutput() {
        return recordsToBuffer > 0;
    }

    /**
     * Returns whether the log may have aborted the transaction because of its age. A buffered commit may have waited for
     * other tasks, so only its committer can tell.
     */
    boolean isOverdue() {
        return !writerBuffers && writingSinceMs != NOT_YET && clockMs.getAsLong() - writingSinceMs >= timeoutMs;
    }

    /**
     * Notes the time at which a commit starts: processing is complete, and the remaining output is about to be written.
     */
    void commitStarted() {
        commitStartedMs = clockMs.getAsLong();
        writingSinceMs = Math.min(writingSinceMs, commitStartedMs);
    }

    @Override
    public void sealed() {
        sealedRecords = openRecords;
        openRecords = 0;
    }

    @Override
    public void committed() {
        if (sealedRecords >= maxRecords) {
            long commitMs = clockMs.getAsLong() - commitStartedMs;
            if (writerBuffers || commitMs < timeoutMs / 4) { // a shared commit's duration is not this task's doing
                maxRecords += maxRecords / 4 + 1;
            } else if (commitMs > timeoutMs / 2) {
                maxRecords -= maxRecords / 4;
            }
        }
        if (buffersOutput()) {
            boolean stillSlow = commitStartedMs - begunAtMs >= timeoutMs;
            recordsToBuffer = Math.max(stillSlow ? 1 : 0, recordsToBuffer - Math.max(1, sealedRecords));
        }
        sealedRecords = 0;
        timedOutSinceCommit = false;
        writingSinceMs = NOT_YET;
    }

    /**
     * Handles a transaction timeout: the retry buffers its output until the commit, and takes fewer records if the
     * commit had already started.
     *
     * @return whether the retry differs from the attempt that timed out
     */
    boolean shrink() {
        long lostRecords = Math.max(1, sealedRecords > 0 ? sealedRecords : openRecords);
        boolean differs = !writerBuffers && !buffersOutput();
        if (commitStartedMs != NOT_YET) {
            long tooMany = Math.min(maxRecords, lostRecords);
            differs |= tooMany > 1;
            maxRecords = Math.max(1, tooMany / SHRINK_FACTOR);
            if (timedOutSinceCommit) {
                maxRecords = Math.min(maxRecords, MAX_RECORDS_AFTER_REPEATED_TIMEOUT);
            }
        }
        recordsToBuffer = writerBuffers ? 0 : Math.max(recordsToBuffer, lostRecords);
        timedOutSinceCommit = true;
        return differs;
    }

    @Override
    public void rewound() {
        openRecords = 0;
        sealedRecords = 0;
        writingSinceMs = NOT_YET;
    }
}
