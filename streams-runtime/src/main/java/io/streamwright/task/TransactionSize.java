package io.streamwright.task;

import io.streamwright.task.rollback.TransactionalState;

/**
 * Limits the records of a task's transactions after one could not be written within the transaction timeout, under a
 * quota for example. The limit grows slowly again, because a quota lets a burst pass before it throttles.
 *
 * <p>Confined to the task's thread.
 */
final class TransactionSize implements TransactionalState {
    private static final int SHRINK_FACTOR = 8;
    private static final long MAX_RECORDS_AFTER_REPEATED_TIMEOUT = 16;

    private long maxRecords = Long.MAX_VALUE;
    private long openRecords;

    /** The records of the committing transaction: one if it has only a punctuation, and 0 if there is none. */
    private long sealedRecords;

    private boolean timedOutSinceCommit;

    /** Counts a record of the open transaction. */
    void taken() {
        openRecords++;
    }

    boolean isFull() {
        return openRecords >= maxRecords;
    }

    @Override
    public void sealed() {
        sealedRecords = Math.max(1, openRecords);
        openRecords = 0;
    }

    @Override
    public void committed() {
        if (sealedRecords >= maxRecords) {
            maxRecords += maxRecords / 4 + 1;
        }
        sealedRecords = 0;
        timedOutSinceCommit = false;
    }

    /** Makes the repetition of the open transaction take half as many records. */
    void halve() {
        maxRecords = Math.max(1, Math.min(maxRecords, openRecords) / 2);
    }

    /** Handles the timeout of the committing transaction, and returns whether its retry will take fewer records. */
    boolean shrink() {
        if (sealedRecords == 0) {
            return false;
        }
        long tooMany = Math.min(maxRecords, sealedRecords);
        maxRecords = Math.max(1, tooMany / SHRINK_FACTOR);
        if (timedOutSinceCommit) {
            maxRecords = Math.min(maxRecords, MAX_RECORDS_AFTER_REPEATED_TIMEOUT);
        }
        timedOutSinceCommit = true;
        return tooMany > 1;
    }

    @Override
    public void rewound() {
        openRecords = 0;
        sealedRecords = 0;
    }
}
