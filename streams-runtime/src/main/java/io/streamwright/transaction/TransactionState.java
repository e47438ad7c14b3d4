package io.streamwright.transaction;

/**
 * The states of a task's transactions while it is {@link OpeningState#READY}. {@link #canMoveTo} defines the legal
 * transitions.
 */
public enum TransactionState {
    /** All work is committed. Ends with the next record or punctuation. */
    IDLE,
    /** Output goes to the writer, and store writes are buffered as uncommitted. Ends with a commit or an abort. */
    OPEN,
    /** A commit is in flight, and the next transaction may run in memory. Ends with the response or its timeout. */
    COMMITTING,
    /**
     * A commit failed with a retriable error and waits to be retried. Work done in memory for the next transaction is
     * kept, but processing pauses until the retry.
     */
    COMMIT_BACKOFF,
    /**
     * A commit succeeded, and the producer has yet to begin a transaction for the records that were processed while
     * that commit was in flight.
     */
    BEGINNING,
    /** An abort is in flight. Ends with the response or its timeout. */
    ABORTING,
    /** An abort failed with a retriable error. Ends with the retry. */
    ABORT_BACKOFF;

    boolean canMoveTo(TransactionState next) {
        return switch (next) {
            case IDLE -> true; // the writer can be lost at any time
            case OPEN -> this == IDLE || this == BEGINNING;
            case COMMITTING -> this == OPEN || this == COMMIT_BACKOFF;
            case COMMIT_BACKOFF, BEGINNING -> this == COMMITTING;
            case ABORTING -> this == OPEN || this == COMMITTING || this == ABORT_BACKOFF;
            case ABORT_BACKOFF -> this == ABORTING;
        };
    }
}
