package io.streamwright.errors;

/** Indicates that a store cannot be used because it is unknown, closed, or not hosted on this instance. */
public class InvalidStateStoreException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public InvalidStateStoreException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public InvalidStateStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates an exception with the given cause. */
    public InvalidStateStoreException(Throwable cause) {
        super(cause);
    }
}
