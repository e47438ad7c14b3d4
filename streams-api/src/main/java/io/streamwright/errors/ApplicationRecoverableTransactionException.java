package io.streamwright.errors;

import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Indicates that the producer must be recreated and the transaction reprocessed.
 *
 * <p>This exception and its subclasses have the category {@link ErrorCategory#APPLICATION_RECOVERABLE}.
 */
public class ApplicationRecoverableTransactionException extends ApiException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public ApplicationRecoverableTransactionException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public ApplicationRecoverableTransactionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
