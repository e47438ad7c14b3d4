package io.streamwright.task.fault;

import io.streamwright.transaction.TransactionFailedException;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A record error that fails the task and is not passed to further record exception handlers. The message gives the
 * reason, and {@link #where} the location.
 */
public final class RecordFault extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String where;
    private final transient List<ProducerRecord<byte[], byte[]>> deadLetters; // not Serializable

    RecordFault(String message, String where, Exception cause, List<ProducerRecord<byte[], byte[]>> deadLetters) {
        super(message, cause);
        this.where = where;
        this.deadLetters = List.copyOf(deadLetters);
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
}
