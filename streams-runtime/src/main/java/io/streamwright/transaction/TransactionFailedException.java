package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;

/** Stops a task whose transaction failed with a fatal error or ran out of retries. Uncommitted work is discarded. */
public final class TransactionFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCategory category;
    private final boolean forApplication;
    private final boolean isLocal;

    TransactionFailedException(
            String message, ErrorCategory category, boolean forApplication, boolean isLocal, Throwable cause) {
        super(message, cause);
        this.category = category;
        this.forApplication = forApplication;
        this.isLocal = isLocal;
    }

    /** Returns the category of the cause. */
    public ErrorCategory category() {
        return category;
    }

    /** Returns whether all instances should shut down, rather than only this one. */
    public boolean isForApplication() {
        return forApplication;
    }

    /**
     * Returns whether no handler may stop other instances for this failure.
     *
     * <p><b>Rule: a sink's mismatch is the instance's own until the instance has written to that sink.</b> Until then it may lie in the
     * instance's code or settings, which the others need not share. If they do, each finds it when it gets the task.
     */
    public boolean isLocal() {
        return isLocal;
    }
}
