package io.streamwright.runtime;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.TaskId;
import java.util.Optional;

/**
 * An error, the decision that was taken about it, and what came of that.
 *
 * @param id increases with each event of an instance, and stays the same when the outcome changes
 * @param timeMs when the error last occurred, in epoch milliseconds
 * @param task empty for errors that belong to no task, such as a failed poll
 * @param category present for the sources {@link Source#TRANSACTION} and {@link Source#READ}
 * @param location the failed call, or the record's topic, partition and offset and the operator; may be empty
 * @param exception the exception's class name
 * @param message the exception's message, shortened if it is long; it may quote a record
 * @param decision the name of the handler's response, such as {@code ABORT_AND_REWIND} or {@code RESUME}; {@code FAIL}
 *     also if the error bypassed the handler or the handler failed
 * @param attempt how often the step has failed since the task's last commit, from 1
 * @param count how many like errors the event stands for, each within a minute of the one before; the other fields
 *     describe the latest
 */
public record ErrorEvent(
        long id,
        long timeMs,
        Optional<TaskId> task,
        Source source,
        Optional<ErrorCategory> category,
        String location,
        String exception,
        String message,
        String decision,
        int attempt,
        long count,
        Outcome outcome) {

    /** Where an error occurred, which determines the handler that decides about it. */
    public enum Source {
        /** A step of a transaction; decided by {@code transaction.error.handler}. */
        TRANSACTION,
        /** An input record; decided by {@code deserialization.exception.handler}. */
        DESERIALIZATION,
        /** A processor or punctuator; decided by {@code processing.exception.handler}. */
        PROCESSING,
        /** An output record; decided by {@code production.exception.handler}. */
        PRODUCTION,
        /** A poll of a stream thread, which is retried according to its category. */
        READ,
        /** The failure of a task or thread; decided by the uncaught exception handler. */
        UNCAUGHT
    }

    /** What followed the decision about an error. */
    public enum Outcome {
        /** The step is being repeated. */
        RETRYING,
        /** The task has since committed, or the failed opening or poll has succeeded. */
        RECOVERED,
        /** The record was dropped. */
        SKIPPED,
        /** The record was dropped, and a dead letter joined the transaction. */
        DEAD_LETTERED,
        /** The task or thread failed, and the uncaught exception handler decides what follows. */
        TASK_FAILED,
        /** The task was closed before it had recovered. */
        TASK_CLOSED,
        /** The application shuts down. */
        SHUT_DOWN
    }
}
