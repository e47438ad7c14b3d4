package io.streamwright.errors;

import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * The categories of transaction errors, which determine how a task recovers. Listed in order of increasing severity
 * (KIP-1050).
 */
public enum ErrorCategory {

    /**
     * Nothing was changed, and the same call may succeed later.
     *
     * <p>Action: call again after a backoff, with the same producer. Once such errors have lasted for
     * {@code task.timeout.ms}, the next one is {@link #APPLICATION_RECOVERABLE}.
     */
    PRODUCER_RETRIABLE,

    /**
     * Nothing was changed, and the call may succeed on the right broker.
     *
     * <p>Action: refresh metadata or find the coordinator, then proceed as for {@link #PRODUCER_RETRIABLE}.
     */
    PRODUCER_REFRESH_RETRIABLE,

    /**
     * The open transaction cannot commit, but its producer goes on working.
     *
     * <p>Action: abort the transaction, rewind the task to its last commit, go on with the same producer.
     */
    ABORTABLE,

    /**
     * The producer is unusable: it was fenced, lost its group membership or failed with an unknown error.
     *
     * <p>Action: abort if possible, recreate the producer or rejoin the group, and rewind the task to its last commit.
     */
    APPLICATION_RECOVERABLE,

    /**
     * Trying again cannot help: a setting, a topic or a permission has to be changed first.
     *
     * <p>Action: abort, and shut down cleanly; other tasks commit and close. One message says what to change.
     */
    INVALID_CONFIGURATION;

    /** Creates the exception that reports this category to the application. The cause may be null. */
    public ApiException exception(String message, @Nullable Throwable cause) {
        return switch (this) {
            case PRODUCER_RETRIABLE -> new ProducerRetriableTransactionException(message, cause);
            case PRODUCER_REFRESH_RETRIABLE -> new ProducerRefreshMetadataRetriableTransactionException(message, cause);
            case ABORTABLE -> new AbortableTransactionException(message, cause);
            case APPLICATION_RECOVERABLE -> new ApplicationRecoverableTransactionException(message, cause);
            case INVALID_CONFIGURATION -> new InvalidConfigurationTransactionException(message, cause);
        };
    }
}
