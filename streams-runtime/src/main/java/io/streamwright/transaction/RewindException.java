package io.streamwright.transaction;

/** Makes a task roll back its uncommitted work and repeat it, although nothing has failed. No handler is called. */
public final class RewindException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RewindException(String reason) {
        super(reason);
    }
}
