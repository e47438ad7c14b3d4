package io.streamwright.transaction;

/** Makes a task rewind and read from the topic what it has taken from an {@link Offer}. No handler is called. */
public final class HandOverFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public HandOverFailedException(String reason) {
        super(reason);
    }
}
