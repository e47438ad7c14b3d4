package io.streamwright.errors;

/** A store that cannot be read while tasks move between workers: try again. */
public class StreamsRebalancingException extends InvalidStateStoreException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public StreamsRebalancingException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public StreamsRebalancingException(String message, Throwable cause) {
        super(message, cause);
    }
}
