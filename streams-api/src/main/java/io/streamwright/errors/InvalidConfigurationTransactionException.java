package io.streamwright.errors;

import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Indicates a transaction error that persists until a setting, topic or ACL is changed.
 *
 * <p>This exception and its subclasses have the category {@link ErrorCategory#INVALID_CONFIGURATION}.
 */
public class InvalidConfigurationTransactionException extends ApiException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public InvalidConfigurationTransactionException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public InvalidConfigurationTransactionException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
