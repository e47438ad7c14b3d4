package io.streamwright.task;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.errors.StreamsException;
import io.streamwright.processor.TaskId;
import io.streamwright.settings.Dialect;
import io.streamwright.task.fault.RecordFault;
import io.streamwright.transaction.TransactionFailedException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.producer.ProducerRecord;

/** An error that stopped a task and rolled back its transaction. The message names the task, record and processor. */
public final class TaskFailure extends StreamsException {
    private static final long serialVersionUID = 1L;

    private final transient List<ProducerRecord<byte[], byte[]>> deadLetters; // not Serializable
    private RecordFault.Wrapper wrapper;

    TaskFailure(TaskId task, String where, Throwable error) {
        super(message(task, where, error), cause(error));
        setTaskId(task);
        wrapper = wrapperOf(error);
        if (error instanceof RecordFault fault) {
            deadLetters = fault.deadLetters();
            Arrays.stream(fault.getSuppressed()).forEach(this::addSuppressed);
        } else {
            deadLetters = List.of();
        }
    }

    private static RecordFault.Wrapper wrapperOf(Throwable error) {
        if (error instanceof RecordFault ofRecord) {
            return ofRecord.wrapper();
        }
        // Kafka Streams meets an invalid offset in its poll, outside any task.
        return error.getCause() instanceof InvalidOffsetException
                ? RecordFault.Wrapper.NONE
                : RecordFault.Wrapper.STREAMS;
    }

    /** Returns any failure as the uncaught exception handler and the test driver's caller get it. Never a checked one. */
    public static Throwable forUser(RuntimeException failure) {
        if (!Dialect.CURRENT.wrapsLikeKafkaStreams()) {
            return failure;
        }
        Throwable shown = failure instanceof TaskFailure ofTask ? ofTask.asInKafkaStreams() : failure;
        return shown instanceof StreamsException && shown.getCause() instanceof Error error ? error : shown;
    }

    TaskFailure bareInKafkaStreams() {
        wrapper = RecordFault.Wrapper.NONE;
        return this;
    }

    private Throwable asInKafkaStreams() {
        Throwable cause = Objects.requireNonNull(getCause());
        String message = String.valueOf(getMessage());
        StreamsException shown = switch (wrapper) {
            // Tests and alerts that were written for Kafka Streams look for these words.
            case STREAMS -> new StreamsException("Exception caught in process: " + message, cause);
            case PROCESSOR_STATE -> new ProcessorStateException(message, cause);
            case NONE -> cause instanceof StreamsException own ? own : new StreamsException(message, cause);
        };
        taskId().ifPresent(shown::setTaskId);
        Arrays.stream(getSuppressed()).filter(other -> !other.equals(shown)).forEach(shown::addSuppressed);
        return shown;
    }

    /** Unwraps a {@link RecordFault} to the original exception. */
    private static Throwable cause(Throwable error) {
        Throwable cause = error instanceof RecordFault ? error.getCause() : null;
        return cause == null ? error : cause;
    }

    private static String message(TaskId task, String where, Throwable error) {
        String place = error instanceof RecordFault fault ? fault.where() : where;
        return "task " + task + " failed" + (place.isEmpty() ? "" : " at " + place) + ": "
                + (isOurs(error) ? error.getMessage() : error.toString());
    }

    /** Returns whether the error is an internal wrapper, whose class name would not help the user. */
    private static boolean isOurs(Throwable error) {
        return error instanceof RecordFault || error instanceof TransactionFailedException;
    }

    /**
     * Returns the dead letters from the exception handler. They need a separate transaction, since the failed one was
     * aborted. Their headers hold the source topic, partition and offset, and the attempt number.
     */
    public List<ProducerRecord<byte[], byte[]>> deadLetters() {
        return deadLetters;
    }
}
