package io.streamwright.errors;

/** Indicates that a store cannot be queried, and that waiting and retrying will not help (KIP-216). */
public class StateStoreNotAvailableException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public StateStoreNotAvailableException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public StateStoreNotAvailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
