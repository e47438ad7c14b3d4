package io.streamwright.transaction;

import io.streamwright.log.client.BatchRejectedException;
import io.streamwright.loop.Causes;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.jspecify.annotations.Nullable;

/** An error of a task's transaction, with the place where it was thrown. Immutable. */
public final class TransactionError {
    private final Throwable cause;
    private final LogCall call;
    private final @Nullable Object unit;
    private final boolean isOfUnwrittenSink;

    TransactionError(Throwable cause, LogCall call) {
        this(cause, call, null, false);
    }

    TransactionError(Throwable cause, LogCall call, @Nullable Object unit, boolean isOfUnwrittenSink) {
        this.cause = cause;
        this.call = call;
        this.unit = unit;
        this.isOfUnwrittenSink = isOfUnwrittenSink;
    }

    public Throwable cause() {
        return cause;
    }

    LogCall call() {
        return call;
    }

    /** Returns the id of the innermost unit of work that the error has ended; empty for an error of the commit. */
    public Optional<Object> unit() {
        return Optional.ofNullable(unit);
    }

    /** Returns whether it concerns a sink to which this instance has not written a record yet. */
    boolean isOfUnwrittenSink() {
        return isOfUnwrittenSink;
    }

    /** Returns false if user code has thrown the error. */
    boolean isOfLog() {
        return call != LogCall.PROCESS;
    }

    /** Returns whether the committer has run out of time to write the transaction. */
    boolean isTimeout() {
        return isOfLog()
                && cause instanceof TransactionAbortableException
                && cause.getCause() instanceof RetriableException;
    }

    /** Returns false for a timeout, a rebalance, and the error of a call that carries no records. */
    boolean mayBeCausedByRecord() {
        return switch (call) {
            case APPEND, ADD_OFFSETS, PROCESS, COMMIT ->
                !isTimeout() && !(cause instanceof RebalanceInProgressException);
            case OPEN, RESTORE, BEGIN, SINK, ABORT -> false;
        };
    }

    /** Returns whether the log has rejected the size, validity or timestamp of a record, which no outage explains. */
    public boolean provesBadRecord() {
        return isAboutSize()
                || logHasThrown(BatchRejectedException.class)
                || logHasThrown(InvalidRecordException.class)
                || logHasThrown(InvalidTimestampException.class);
    }

    public boolean isAboutSize() {
        return logHasThrown(RecordTooLargeException.class) || logHasThrown(RecordBatchTooLargeException.class);
    }

    private boolean logHasThrown(Class<? extends Throwable> type) {
        return isOfLog() && Causes.of(cause).anyMatch(type::isInstance);
    }
}
