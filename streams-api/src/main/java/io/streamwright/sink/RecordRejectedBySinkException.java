package io.streamwright.sink;

import io.streamwright.errors.StreamsException;

/**
 * A sink has refused a batch because of the content of some record, such as a value that is too long. The task finds
 * that record and passes it to the production exception handler.
 */
public class RecordRejectedBySinkException extends StreamsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception without a cause. */
    public RecordRejectedBySinkException(String message) {
        super(message);
    }

    /** Creates an exception for an error of the external system. */
    public RecordRejectedBySinkException(String message, Throwable cause) {
        super(message, cause);
    }
}
