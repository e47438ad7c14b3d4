package io.streamwright.errors;

/** Indicates that the task assignor failed or returned an invalid assignment. */
public class TaskAssignmentException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public TaskAssignmentException(String message) {
        super(message);
    }

    /** Creates an exception with the given message and cause. */
    public TaskAssignmentException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates an exception with the given cause. */
    public TaskAssignmentException(Throwable cause) {
        super(cause);
    }
}
