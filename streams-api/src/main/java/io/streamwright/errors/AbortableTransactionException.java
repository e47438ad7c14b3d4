package io.streamwright.errors;

import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Indicates that the transaction must be aborted and reprocessed with the same producer.
 *
 * <p>This exception and its subclasses have the category {@link ErrorCategory#ABORTABLE}.
 */
public class AbortableTransactionException extends ApiException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public AbortableTransactionException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public AbortableTransactionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
