package io.streamwright.errors;

/** Indicates that the requested store partition does not exist or is not on this instance (KIP-216). */
public class InvalidStateStorePartitionException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public InvalidStateStorePartitionException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public InvalidStateStorePartitionException(String message, Throwable cause) {
        super(message, cause);
    }
}
