package io.streamwright.errors;

/** A topology that cannot work; thrown while it is built or before it starts. */
public class TopologyException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public TopologyException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public TopologyException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates an exception with the given cause. */
    public TopologyException(Throwable cause) {
        super(cause);
    }
}
