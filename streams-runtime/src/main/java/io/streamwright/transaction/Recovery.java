package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorResponse.Action;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.jspecify.annotations.Nullable;

/**
 * The decision on how to recover from a failed log call.
 *
 * @param action an action that is valid for the failed call
 * @param notBeforeMs the end of the backoff
 * @param hasExplicitBackoff whether the handler specified the backoff
 * @param failure the exception that stops the task; null unless the action is a shutdown
 */
record Recovery(
        ErrorCategory category,
        Action action,
        long notBeforeMs,
        boolean hasExplicitBackoff,
        @Nullable TransactionFailedException failure) {

    boolean isShutdown() {
        return failure != null;
    }

    /**
     * Returns whether a poison record may have caused {@code error}. That is assumed only for an abortable error other
     * than a rebalance, since no record causes an outage or a rebalance.
     */
    boolean mayBeCausedByRecord(Throwable error) {
        return category == ErrorCategory.ABORTABLE && !(error instanceof RebalanceInProgressException);
    }

    /** Returns the exception that stops the task. Requires {@link #isShutdown}. */
    TransactionFailedException requiredFailure() {
        if (failure == null) {
            throw new IllegalStateException("the task does not stop: " + this);
        }
        return failure;
    }
}
