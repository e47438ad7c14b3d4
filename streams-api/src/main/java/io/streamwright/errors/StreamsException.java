package io.streamwright.errors;

import io.streamwright.processor.TaskId;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The base class of errors in building or running a topology. Only the throwing thread should set the task id. */
public class StreamsException extends KafkaException {

    private static final long serialVersionUID = 1L;

    private transient @Nullable TaskId taskId;

    /** Creates an exception with the given message. */
    public StreamsException(String message) {
        this(message, (TaskId) null);
    }

    /** Creates an exception with the given message and task. */
    public StreamsException(String message, @Nullable TaskId taskId) {
        super(message);
        this.taskId = taskId;
    }

    /** Creates an exception with the given message and cause. */
    public StreamsException(String message, Throwable cause) {
        this(message, cause, null);
    }

    /** Creates an exception with the given message, cause and task. */
    public StreamsException(String message, Throwable cause, @Nullable TaskId taskId) {
        super(message, cause);
        this.taskId = taskId;
    }

    /** Creates an exception with the given cause. */
    public StreamsException(Throwable cause) {
        this(cause, null);
    }

    /** Creates an exception with the given cause and task. */
    public StreamsException(Throwable cause, @Nullable TaskId taskId) {
        super(cause);
        this.taskId = taskId;
    }

    /** Returns the task that failed; empty if it was none, or is not known. */
    public Optional<TaskId> taskId() {
        return Optional.ofNullable(taskId);
    }

    /** Notes the task that failed. */
    public void setTaskId(@Nullable TaskId taskId) {
        this.taskId = taskId;
    }
}
