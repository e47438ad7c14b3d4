package io.streamwright.errors;

import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Indicates that the failed call can be retried.
 *
 * <p>This exception and its subclasses have the category {@link ErrorCategory#PRODUCER_RETRIABLE}.
 */
public class ProducerRetriableTransactionException extends ApiException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public ProducerRetriableTransactionException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public ProducerRetriableTransactionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
