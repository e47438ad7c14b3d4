package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorResponse.Action;
import org.jspecify.annotations.Nullable;

/**
 * The decision on how to recover from a failed log call.
 *
 * @param action an action that is valid for the failed call
 * @param notBeforeMs the end of the backoff
 * @param needsProbe whether a transaction without any work must succeed before the task goes on
 * @param failure the exception that stops the task; null unless the action is a shutdown
 */
record Recovery(
        ErrorCategory category,
        Action action,
        long notBeforeMs,
        boolean needsProbe,
        @Nullable TransactionFailedException failure) {

    boolean isShutdown() {
        return failure != null;
    }

    /** Returns the exception that stops the task. Requires {@link #isShutdown}. */
    TransactionFailedException requiredFailure() {
        if (failure == null) {
            throw new IllegalStateException("the task does not stop: " + this);
        }
        return failure;
    }
}
