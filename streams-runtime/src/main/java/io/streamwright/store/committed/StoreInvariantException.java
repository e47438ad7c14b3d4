package io.streamwright.store.committed;

import io.streamwright.errors.ProcessorStateException;

/**
 * Thrown when a local store contradicts its changelog or holds data that no transaction can have written.
 *
 * <p>Not retriable: the task must stop, since continuing would produce wrong results.
 */
public final class StoreInvariantException extends ProcessorStateException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception. The message should give the store, directory, conflicting values and remedy. */
    public StoreInvariantException(String message) {
        super(message);
    }
}
