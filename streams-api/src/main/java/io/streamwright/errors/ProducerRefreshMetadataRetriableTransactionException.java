package io.streamwright.errors;

import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Indicates that the call can be retried after refreshing metadata or finding the coordinator.
 *
 * <p>This exception and its subclasses have the category {@link ErrorCategory#PRODUCER_REFRESH_RETRIABLE}.
 */
public class ProducerRefreshMetadataRetriableTransactionException extends ApiException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public ProducerRefreshMetadataRetriableTransactionException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public ProducerRefreshMetadataRetriableTransactionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
