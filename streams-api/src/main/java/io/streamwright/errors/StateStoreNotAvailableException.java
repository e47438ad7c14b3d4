package io.streamwright.errors;

/** A store that cannot be read and will not come back by itself (KIP-216). */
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
