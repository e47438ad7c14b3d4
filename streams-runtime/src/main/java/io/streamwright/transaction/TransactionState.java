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
    /** The task drops its uncommitted work, and withdraws a commit that has failed. Ends with the outcome. */
    ABORTING;

    boolean canMoveTo(TransactionState next) {
        return switch (next) {
            case IDLE -> true; // the writer can be lost at any time
            case OPEN -> this == IDLE || this == COMMITTING;
            case COMMITTING -> this == OPEN || this == COMMIT_BACKOFF;
            case COMMIT_BACKOFF -> this == COMMITTING;
            case ABORTING -> this == OPEN || this == COMMITTING;
        };
    }
}
