package io.streamwright.errors;

/** Indicates that a directory is locked by another process or worker. */
public class LockException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public LockException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public LockException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates an exception with the given cause. */
    public LockException(Throwable cause) {
        super(cause);
    }
}
