package io.streamwright.task;

import io.streamwright.task.rollback.TransactionalState;
import java.util.function.LongSupplier;

/**
 * Fits a task's transactions into the transaction timeout after one has exceeded it.
 *
 * <p>If writing was slow, under a quota for example, the records per transaction are limited. The limit grows slowly
 * again, because a quota lets a burst pass before it throttles.
 *
 * <p>Confined to the task's thread.
 */
abstract sealed class TransactionSize implements TransactionalState {
    private static final int SHRINK_FACTOR = 8;
    private static final long MAX_RECORDS_AFTER_REPEATED_TIMEOUT = 16;

    private long maxRecords = Long.MAX_VALUE;
    private long openRecords;
    private long sealedRecords;
    private boolean hasCommitStarted;
    private boolean timedOutSinceCommit;

    /** Notes that a transaction has become the open one. */
    void begun() {
        hasCommitStarted = false;
    }

    /** Counts a record of the open transaction. */
    final void taken() {
        openRecords++;
    }

    final boolean isFull() {
        return openRecords >= maxRecords;
    }

    /** Returns whether the task must keep its output from the writer until the commit starts. */
    abstract boolean holdsOutput();

    /** Returns whether the log may have aborted the transaction because of its age. */
    abstract boolean isOverdue();

    /** Notes that processing is complete, and the remaining output is about to be written. */
    void commitStarted() {
        hasCommitStarted = true;
    }

    @Override
    public final void sealed() {
        sealedRecords = openRecords;
        openRecords = 0;
    }

    @Override
    public void committed() {
        if (sealedRecords >= maxRecords) {
            maxRecords = limitAfterFullCommit(maxRecords);
        }
        sealedRecords = 0;
        timedOutSinceCommit = false;
    }

    /** Returns the new limit of records, after a transaction that had reached {@code limit} has committed. */
    long limitAfterFullCommit(long limit) {
        return limit + limit / 4 + 1;
    }

    /** Returns the records of the transaction that is ending; one if it has only a punctuation. */
    final long endingRecords() {
        return Math.max(1, sealedRecords > 0 ? sealedRecords : openRecords);
    }

    /**
     * Handles a transaction timeout: the retry takes fewer records if the commit had already started.
     *
     * @return whether the retry differs from the attempt that timed out
     */
    boolean shrink() {
        long tooMany = Math.min(maxRecords, endingRecords());
        if (hasCommitStarted) {
            maxRecords = Math.max(1, tooMany / SHRINK_FACTOR);
            if (timedOutSinceCommit) {
                maxRecords = Math.min(maxRecords, MAX_RECORDS_AFTER_REPEATED_TIMEOUT);
            }
        }
        timedOutSinceCommit = true;
        return hasCommitStarted && tooMany > 1;
    }

    @Override
    public void rewound() {
        openRecords = 0;
        sealedRecords = 0;
    }

    /**
     * For a writer that buffers all output until the commit, so that only writing can be slow. A commit may wait for
     * other tasks, so its duration says nothing about this task, and only its committer can tell that it has timed out.
     */
    static final class Buffered extends TransactionSize {
        @Override
        boolean holdsOutput() {
            return false;
        }

        @Override
        boolean isOverdue() {
            return false;
        }
    }

    /**
     * For a writer that sends output at once. The log's timer starts with the first write, so slow processing can cause a
     * timeout too. The lost records are therefore processed again with their output held until the commit, which works
     * even for a single record or punctuation. The limit of records follows the duration of the commits.
     */
    static final class Streamed extends TransactionSize {
        private static final long NOT_YET = Long.MAX_VALUE;

        private final long timeoutMs;
        private final LongSupplier clockMs;

        private long recordsToHold;
        private long begunAtMs;
        private long writingSinceMs = NOT_YET;
        private long commitStartedMs;

        /** Creates an instance for a transaction timeout and a monotonic clock. */
        Streamed(long timeoutMs, LongSupplier clockMs) {
            this.timeoutMs = timeoutMs;
            this.clockMs = clockMs;
        }

        @Override
        void begun() {
            super.begun();
            begunAtMs = clockMs.getAsLong();
            writingSinceMs = holdsOutput() ? NOT_YET : begunAtMs;
        }

        @Override
        boolean holdsOutput() {
            return recordsToHold > 0;
        }

        @Override
        boolean isOverdue() {
            return writingSinceMs != NOT_YET && clockMs.getAsLong() - writingSinceMs >= timeoutMs;
        }

        @Override
        void commitStarted() {
            super.commitStarted();
            commitStartedMs = clockMs.getAsLong();
            writingSinceMs = Math.min(writingSinceMs, commitStartedMs);
        }

        @Override
        public void committed() {
            if (holdsOutput()) {
                boolean stillSlow = commitStartedMs - begunAtMs >= timeoutMs;
                recordsToHold = Math.max(stillSlow ? 1 : 0, recordsToHold - endingRecords());
            }
            writingSinceMs = NOT_YET;
            super.committed();
        }

        @Override
        long limitAfterFullCommit(long limit) {
            long commitMs = clockMs.getAsLong() - commitStartedMs;
            if (commitMs < timeoutMs / 4) {
                return super.limitAfterFullCommit(limit);
            }
            return commitMs > timeoutMs / 2 ? limit - limit / 4 : limit;
        }

        @Override
        boolean shrink() {
            boolean wasStreaming = !holdsOutput();
            recordsToHold = Math.max(recordsToHold, endingRecords());
            return super.shrink() || wasStreaming;
        }

        @Override
        public void rewound() {
            super.rewound();
            writingSinceMs = NOT_YET;
        }
    }
}
