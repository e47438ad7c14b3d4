package io.streamwright.transaction;

/** The states of a {@link TaskTransaction}. {@link #canMoveTo} defines the legal transitions. */
public enum TransactionState {
    /**
     * The task waits to initialize its transactional producer, at startup or after the producer failed. Ends when the
     * backoff has passed.
     */
    REINITIALIZING,
    /**
     * The producer is initializing, which fences earlier producers and completes or aborts their last transaction. Ends
     * when the committed offsets have been read.
     */
    OPENING,
    /** The stores read their changelogs. Ends when they have caught up. */
    RESTORING,
    /**
     * The task is rolling its stores, input positions and processors back to the last commit. This is synchronous, so
     * the state ends within the call that entered it.
     */
    REWINDING,
    /** All work is committed. Ends with the next record or punctuation. */
    IDLE,
    /** Output goes to the log, and store writes are buffered as uncommitted. Ends with a commit or an abort. */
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
    ABORT_BACKOFF,
    /** The transactional id was released. Final. */
    CLOSED;

    boolean canMoveTo(TransactionState next) {
        // The producer can fail, and the task can close, at any time.
        if (next == REINITIALIZING || next == CLOSED) {
            return this != CLOSED;
        }
        return switch (this) {
            case REINITIALIZING -> next == OPENING;
            case OPENING -> next == RESTORING;
            case RESTORING -> next == REWINDING;
            case REWINDING -> next == IDLE;
            case IDLE, BEGINNING -> next == OPEN || next == REWINDING;
            case OPEN -> next == COMMITTING || next == ABORTING;
            case COMMITTING -> next == IDLE || next == BEGINNING || next == COMMIT_BACKOFF || next == ABORTING;
            case COMMIT_BACKOFF -> next == COMMITTING;
            case ABORTING -> next == REWINDING || next == ABORT_BACKOFF;
            case ABORT_BACKOFF -> next == ABORTING;
            case CLOSED -> false;
        };
    }
}
