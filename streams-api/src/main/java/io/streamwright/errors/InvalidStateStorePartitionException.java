package io.streamwright.errors;

/** A partition of a store that is not here: ask its owner, or correct the number (KIP-216). */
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
