package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;

/** Stops a task whose transaction failed with a fatal error or ran out of retries. Uncommitted work is discarded. */
public final class TransactionFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCategory category;
    private final boolean forApplication;

    TransactionFailedException(String message, ErrorCategory category, boolean forApplication, Throwable cause) {
        super(message, cause);
        this.category = category;
        this.forApplication = forApplication;
    }

    /** Returns the category of the cause. */
    public ErrorCategory category() {
        return category;
    }

    /** Returns whether all instances should shut down, rather than only this one. */
    public boolean isForApplication() {
        return forApplication;
    }
}
