package io.streamwright.transaction;

/** The steps by which a task gets to its last commit. {@link #canMoveTo} defines the legal transitions. */
public enum OpeningState {
    /** The task waits to open its writer, at startup or after a failure. Ends when the backoff has passed. */
    REINITIALIZING,
    /**
     * The writer is opening, which decides the task's last transaction and fences earlier writers. Ends when the
     * committed offsets have been read.
     */
    OPENING,
    /** The stores read their changelogs. Ends when they have caught up. */
    RESTORING,
    /**
     * The task is rolling its stores, input positions and processors back to the last commit. This is synchronous, so
     * the state ends within the call that entered it.
     */
    REWINDING,
    /** The task runs transactions: see {@link TransactionState}. Ends with an abort or the loss of the writer. */
    READY,
    /** The writer was released. Final. */
    CLOSED;

    boolean canMoveTo(OpeningState next) {
        return switch (next) {
            case REINITIALIZING, CLOSED -> this != CLOSED;
            case OPENING -> this == REINITIALIZING;
            case RESTORING -> this == OPENING;
            case REWINDING -> this == RESTORING || this == READY;
            case READY -> this == REWINDING;
        };
    }
}
