package io.streamwright.errors;

/** A store that cannot be opened, read, written or restored. */
public class ProcessorStateException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public ProcessorStateException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public ProcessorStateException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates an exception with the given cause. */
    public ProcessorStateException(Throwable cause) {
        super(cause);
    }
}
