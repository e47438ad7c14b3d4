package io.streamwright.transaction;

/** The states of a {@link TaskTransaction}, with all legal moves in {@link #canMoveTo}. */
enum TransactionState {
    /** The transactional id must be opened: at start, and after the producer failed. Ends after a backoff. */
    REINITIALIZING,
    /**
     * The producer is initializing, which fences earlier producers and completes or aborts their last transaction. Ends
     * when the committed offsets have been read.
     */
    OPENING,
    /** The stores read their changelogs. Ends when they have caught up. */
    RESTORING,
    /** Stores, inputs and processors return to the last commit. Ends within the same call. */
    REWINDING,
    /** All work is committed. Ends with the next record or punctuation. */
    IDLE,
    /** Output goes to the log, and store writes are buffered as uncommitted. Ends with a commit or an abort. */
    OPEN,
    /** A commit is in flight, and the next transaction may run in memory. Ends with the response or its timeout. */
    COMMITTING,
    /** A commit failed with a retriable error. The next transaction is kept, but paused until the retry. */
    COMMIT_BACKOFF,
    /** A commit succeeded, and the transaction that overlapped it has yet to begin on the log. */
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
