package io.streamwright.task;

/** The life cycle states of a {@link Task}. {@link #after} defines all transitions. */
enum TaskPhase {
    /** Processes records, or waits for its transaction to become ready. */
    RUNNING,
    /** Failed while the previous transaction was committing. The failure is handled when that commit is decided. */
    AWAITING_COMMIT,
    /** Aborts, then writes the dead letters of the failed record in a transaction of their own. */
    WRITING_DEAD_LETTERS,
    /** Has reported a failure, and waits to be resumed or closed. */
    FAILED,
    /** Commits all remaining work, then closes. */
    CLOSING,
    /** Has reported a failure, and closes when its abort has finished. */
    CLOSING_AFTER_FAILURE,
    /** Holds no resources. Final. */
    CLOSED;

    /**
     * Returns the phase that follows an event.
     *
     * @param closeRequested whether the task was asked to close; that takes effect once no failure is being handled
     */
    TaskPhase after(Event event, boolean closeRequested) {
        if (this == CLOSED) {
            return CLOSED;
        }
        TaskPhase next = switch (event) {
            case FAILURE_DEFERRED -> AWAITING_COMMIT;
            case COMMIT_DECIDED -> RUNNING;
            case DEAD_LETTERS_PENDING -> WRITING_DEAD_LETTERS;
            case FAILURE_REPORTED -> FAILED;
            case RESUMED -> this == FAILED ? RUNNING : this;
            case CLOSE_REQUESTED -> this;
            case RESOURCES_RELEASED -> CLOSED;
        };
        return switch (next) {
            case RUNNING -> closeRequested ? CLOSING : next;
            case FAILED -> closeRequested ? CLOSING_AFTER_FAILURE : next;
            case AWAITING_COMMIT, WRITING_DEAD_LETTERS, CLOSING, CLOSING_AFTER_FAILURE, CLOSED -> next;
        };
    }

    enum Event {
        FAILURE_DEFERRED,
        COMMIT_DECIDED,
        DEAD_LETTERS_PENDING,
        FAILURE_REPORTED,
        RESUMED,
        CLOSE_REQUESTED,
        RESOURCES_RELEASED
    }
}
