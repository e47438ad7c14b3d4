package io.streamwright.examples.handlers;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultBuilder;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/**
 * An error to inject into one task.
 *
 * @param story a description for the user
 * @param task the partition of the affected task
 * @param call the log operation that fails
 * @param times the number of consecutive failures; 0 to fail until the fault is disarmed
 */
record InjectedError(
        ErrorCategory category, String story, int task, LogCall call, int times, Supplier<RuntimeException> failure) {

    /** One error for each category from which a task recovers automatically. */
    static final List<InjectedError> PASSING = List.of(
            new InjectedError(
                    ErrorCategory.PRODUCER_RETRIABLE,
                    "the log still ends the transaction before, and cannot commit yet",
                    1,
                    LogCall.COMMIT,
                    3,
                    () -> new ConcurrentTransactionsException("the transaction before is being ended")),
            new InjectedError(
                    ErrorCategory.PRODUCER_REFRESH_RETRIABLE,
                    "the coordinator of the transaction has moved to another broker",
                    2,
                    LogCall.COMMIT,
                    2,
                    () -> new NotCoordinatorException("the coordinator has moved")),
            new InjectedError(
                    ErrorCategory.ABORTABLE,
                    "the log says that this transaction cannot commit",
                    3,
                    LogCall.APPEND,
                    1,
                    () -> new TransactionAbortableException("the transaction has to be aborted")),
            new InjectedError(
                    ErrorCategory.APPLICATION_RECOVERABLE,
                    "somebody else has opened the task's transactional id",
                    4,
                    LogCall.COMMIT,
                    1,
                    () -> new ProducerFencedException("there is a newer producer with this transactional id")));

    /** An error that requires operator intervention. */
    static final InjectedError LASTING = new InjectedError(
            ErrorCategory.INVALID_CONFIGURATION,
            "the right to write the topic " + CountTopology.COUNTS + " is taken away",
            5,
            LogCall.APPEND,
            0,
            () -> new TopicAuthorizationException(Set.of(CountTopology.COUNTS)));

    /** Arms the fault, starting with the task's next call. */
    Fault strike(FaultyLog log) {
        FaultBuilder fault = log.at(call).ofWriter(CountTopology.writer(task));
        return (times == 0 ? fault.always() : fault.times(times)).fail(failure);
    }
}
