package io.streamwright.errors;

/** A store that was closed while it was read, because its task has moved or closes: ask again (KIP-216). */
public class StateStoreMigratedException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public StateStoreMigratedException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public StateStoreMigratedException(String message, Throwable cause) {
        super(message, cause);
    }
}
