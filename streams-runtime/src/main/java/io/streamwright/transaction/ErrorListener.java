package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorResponse.Action;
import io.streamwright.processor.TaskId;

/** Receives errors of the log and recoveries from them, on the thread where they occur. Must be thread-safe. */
public interface ErrorListener {

    ErrorListener NONE = new ErrorListener() {};

    /**
     * Called when a step of a task's transaction has failed and the response is decided.
     *
     * @param step such as {@code commit}
     * @param whileOpening whether the step precedes processing, so that {@link #opened} marks the recovery
     */
    default void transactionFailed(
            TaskId task,
            String step,
            boolean whileOpening,
            Throwable error,
            ErrorCategory category,
            int attempt,
            Action decision) {}

    /** Called when a task has opened its transactional id and restored its stores. */
    default void opened(TaskId task) {}

    default void committed(TaskId task) {}

    /** Called when a call outside a transaction has failed. Unless it is retried, the error is escalated. */
    default void readFailed(Throwable error, ErrorCategory category, int attempt, boolean retries) {}

    /** Called after every successful poll or other call outside a transaction. */
    default void readSucceeded() {}
}
