package io.streamwright.transaction;

import com.google.common.base.Throwables;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Causes;
import org.jspecify.annotations.Nullable;

/** Wraps an exception from a log call or user code that fails the whole transaction rather than one record. */
public final class LogCallFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final LogCall call;
    private final RuntimeException failure;
    private transient @Nullable Object unit;
    private boolean isOfUnwrittenSink;

    LogCallFailedException(LogCall call, RuntimeException failure) {
        super(failure);
        this.call = call;
        this.failure = failure;
    }

    /** Wraps an error in beginning a transaction on the log, which no record can have caused. */
    public static LogCallFailedException inBegin(RuntimeException failure) {
        return new LogCallFailedException(LogCall.BEGIN, failure);
    }

    /**
     * Wraps an error in preparing a write, such as a failed lookup of the output topic. Recovery treats it as a failed
     * write of a record, after which the transaction must abort.
     */
    public static LogCallFailedException beforeWriting(RuntimeException failure) {
        return new LogCallFailedException(LogCall.APPEND, failure);
    }

    /**
     * Wraps an error in looking up the offset at which a task starts reading. Recovery treats it as a failure to
     * initialize the task's producer and fetch its committed offsets.
     */
    public static LogCallFailedException beforeReading(RuntimeException failure) {
        return new LogCallFailedException(LogCall.OPEN, failure);
    }

    /** Wraps a transaction error thrown by user code; see {@link ErrorClassifier#ownCategory}. */
    public static LogCallFailedException fromUserCode(RuntimeException failure) {
        return new LogCallFailedException(LogCall.PROCESS, failure);
    }

    /** Wraps an exception of a transactional sink. An {@code Error} is thrown as it is. */
    public static LogCallFailedException fromSink(Throwable failure) {
        Throwables.throwIfInstanceOf(failure, Error.class);
        return new LogCallFailedException(
                LogCall.SINK,
                failure instanceof RuntimeException unchecked ? unchecked : new StreamsException(failure));
    }

    /** Returns whether user code threw the error during processing. */
    public boolean isFromUserCode() {
        return call == LogCall.PROCESS;
    }

    /** Finds this exception in a cause chain, since user code may have wrapped it. Returns null if absent. */
    public static @Nullable LogCallFailedException in(Throwable error) {
        return Causes.of(error, LogCallFailedException.class).findFirst().orElse(null);
    }

    /** Notes the id of a unit of work that this exception ends, and returns the exception. The first is the innermost. */
    public LogCallFailedException thrownIn(Object id) {
        if (unit == null) {
            unit = id;
        }
        return this;
    }

    /** Notes that this instance has not written a record to the failing sink yet, and returns the exception. */
    public LogCallFailedException ofUnwrittenSink() {
        isOfUnwrittenSink = true;
        return this;
    }

    TransactionError error() {
        return new TransactionError(failure, call, unit, isOfUnwrittenSink);
    }

    /** Returns the wrapped exception. */
    public RuntimeException failure() {
        return failure;
    }
}
