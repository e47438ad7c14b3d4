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
 * @param description a description for the user
 * @param task the partition of the affected task
 * @param call the log operation that fails
 * @param times the number of consecutive failures; 0 to fail until the fault is disarmed
 */
record InjectedError(
        ErrorCategory category,
        String description,
        int task,
        LogCall call,
        int times,
        Supplier<RuntimeException> failure) {

    /** One error for each category from which a task recovers automatically. */
    static final List<InjectedError> RECOVERABLE = List.of(
            new InjectedError(
                    ErrorCategory.PRODUCER_RETRIABLE,
                    "the previous transaction is still completing",
                    1,
                    LogCall.COMMIT,
                    3,
                    () -> new ConcurrentTransactionsException("the previous transaction is completing")),
            new InjectedError(
                    ErrorCategory.PRODUCER_REFRESH_RETRIABLE,
                    "the coordinator of the transaction has moved to another broker",
                    2,
                    LogCall.COMMIT,
                    2,
                    () -> new NotCoordinatorException("the coordinator has moved")),
            new InjectedError(
                    ErrorCategory.ABORTABLE,
                    "the log rejects the transaction",
                    3,
                    LogCall.APPEND,
                    1,
                    () -> new TransactionAbortableException("the transaction has to be aborted")),
            new InjectedError(
                    ErrorCategory.APPLICATION_RECOVERABLE,
                    "another producer has opened the task's transactional id",
                    4,
                    LogCall.COMMIT,
                    1,
                    () -> new ProducerFencedException("there is a newer producer with this transactional id")));

    /** An error that requires operator intervention. */
    static final InjectedError FATAL = new InjectedError(
            ErrorCategory.INVALID_CONFIGURATION,
            "the WRITE ACL on topic " + CountTopology.COUNTS + " is removed",
            5,
            LogCall.APPEND,
            0,
            () -> new TopicAuthorizationException(Set.of(CountTopology.COUNTS)));

    /** Arms the fault, starting with the task's next call. */
    Fault inject(FaultyLog log) {
        FaultBuilder fault = log.at(call).ofWriter(CountTopology.writer(task));
        return (times == 0 ? fault.always() : fault.times(times)).fail(failure);
    }
}
