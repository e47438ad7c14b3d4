package io.streamwright.errors;

/** Indicates that a string is not a valid task id. */
public class TaskIdFormatException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception for the given invalid task id. */
    public TaskIdFormatException(String text) {
        super(describe(text));
    }

    /** Creates an exception for the given invalid task id and cause. */
    public TaskIdFormatException(String text, Throwable cause) {
        super(describe(text), cause);
    }

    /** Creates an exception with the given cause. */
    public TaskIdFormatException(Throwable cause) {
        super(cause);
    }

    private static String describe(String text) {
        return "'" + text + "' names no task: a task id is <subtopology>_<partition>, for example 0_3";
    }
}
