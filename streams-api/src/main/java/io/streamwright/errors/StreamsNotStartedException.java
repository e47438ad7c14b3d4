package io.streamwright.errors;

/** A store that cannot be read because the application was not started: start it first. */
public class StreamsNotStartedException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public StreamsNotStartedException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public StreamsNotStartedException(String message, Throwable cause) {
        super(message, cause);
    }
}
