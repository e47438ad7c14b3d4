package io.streamwright.errors;

/**
 * Indicates that a store was closed during a query, because its task has migrated or is closing. Retry the query
 * (KIP-216).
 */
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
