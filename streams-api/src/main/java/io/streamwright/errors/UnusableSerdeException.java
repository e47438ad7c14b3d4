package io.streamwright.errors;

import org.apache.kafka.common.errors.SerializationException;

/**
 * Thrown by a serde that cannot handle its type at all, for example because a library is missing. The task fails without
 * asking a record handler, which would skip every record.
 */
public class UnusableSerdeException extends SerializationException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message says what to change. */
    public UnusableSerdeException(String message, Throwable cause) {
        super(message, cause);
    }
}
