package io.streamwright.task.fault;

import io.streamwright.errors.StreamsException;
import io.streamwright.transaction.TransactionFailedException;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A record error that fails the task and is not passed to further record exception handlers. The message gives the
 * reason, and {@link #where} the location.
 */
public final class RecordFault extends StreamsException {
    private static final long serialVersionUID = 1L;

    private final String where;
    private final transient List<ProducerRecord<byte[], byte[]>> deadLetters; // not Serializable
    private Wrapper wrapper = Wrapper.STREAMS;
    private boolean isCatchable;
    private boolean wasReleased;

    RecordFault(String message, String where, Throwable cause, List<ProducerRecord<byte[], byte[]>> deadLetters) {
        super(message, cause);
        this.where = where;
        this.deadLetters = List.copyOf(deadLetters);
    }

    /** Returns the fault for the exception of a processor's {@code close()}, which no handler gets. */
    public static RecordFault ofClosing(StreamsException failure) {
        return new RecordFault(String.valueOf(failure.getMessage()), "", failure, List.of()).wrappedIn(Wrapper.NONE);
    }

    /**
     * Returns a copy with the same location and dead letters whose cause is {@code failure}, the fatal transaction
     * error that this record error led to.
     */
    public RecordFault escalatedTo(TransactionFailedException failure) {
        return new RecordFault(String.valueOf(failure.getMessage()), where, failure, deadLetters);
    }

    /** Describes the record and node at which the error occurred. */
    public String where() {
        return where;
    }

    /** Returns the dead letters to write in a separate transaction after the abort. */
    public List<ProducerRecord<byte[], byte[]>> deadLetters() {
        return deadLetters;
    }

    public Wrapper wrapper() {
        return wrapper;
    }

    public RecordFault wrappedIn(Wrapper newWrapper) {
        wrapper = newWrapper;
        return this;
    }

    public boolean isCatchable() {
        return isCatchable;
    }

    /** Returns whether it has left its failing step by {@link RecordFaults#release}. */
    public boolean wasReleased() {
        return wasReleased;
    }

    void released() {
        wasReleased = true;
    }

    /** Sets whether the task's state allows it to continue if a processor upstream catches this. */
    public RecordFault catchable(boolean newCatchable) {
        isCatchable = newCatchable;
        return this;
    }

    /** The exception in which Kafka Streams reports the cause. */
    public enum Wrapper {
        STREAMS,
        PROCESSOR_STATE,
        NONE
    }
}
