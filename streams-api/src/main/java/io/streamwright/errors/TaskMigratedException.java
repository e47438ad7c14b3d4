package io.streamwright.errors;

/** Another instance owns the task. Declared for ported code; never thrown by this library. */
public class TaskMigratedException extends StreamsException {

    private static final long serialVersionUID = 1L;

    public TaskMigratedException(String message) {
        super(message);
    }

    public TaskMigratedException(String message, Throwable cause) {
        super(message, cause);
    }
}
