package io.streamwright.errors;

/** A store that the topology does not have: correct the name (KIP-216). */
public class UnknownStateStoreException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public UnknownStateStoreException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public UnknownStateStoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
