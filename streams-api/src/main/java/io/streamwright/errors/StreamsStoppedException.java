package io.streamwright.errors;

/** A store that cannot be read because the application is closed, or closing (KIP-216). */
public class StreamsStoppedException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public StreamsStoppedException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public StreamsStoppedException(String message, Throwable cause) {
        super(message, cause);
    }
}
