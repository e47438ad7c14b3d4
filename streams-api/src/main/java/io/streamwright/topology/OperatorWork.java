package io.streamwright.topology;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.MirrorSink;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Work that a processor does between input records, such as forwarding the results of calls or firing timers. It lasts
 * until the processor is closed. Used only on the task's worker thread.
 */
public interface OperatorWork {
    /** The answer of {@link #untilDueMs} and {@link #earliestPendingMs} if there is nothing. */
    long NEVER = Long.MAX_VALUE;

    /** Returns in how many milliseconds {@link #poll} must be called. It must be cheap, and must change no store. */
    long untilDueMs();

    /** Does what is due within the task's transaction, and returns the next step to run; null if there is none now. */
    @Nullable
    Step poll();

    /** Returns whether results are outstanding that need no further input. Event time then waits even for idle sources. */
    boolean isBusy();

    /** Returns a lower bound for the timestamps of the records that are held. Event time behind the processor stops there. */
    long earliestPendingMs();

    /** Returns a check of whether the calls that are pending now have all ended. */
    default BooleanSupplier notePendingCalls() {
        return () -> true;
    }

    /** Returns the event time at which work becomes due. */
    default long dueEventTimeMs() {
        return NEVER;
    }

    /** Returns whether the task may process another input record, or run a step of an operator before this one. */
    default boolean takesInput() {
        return true;
    }

    /** Writes to the stores what must survive the commit that is starting. */
    default void beforeCommit() {}

    /** Called when the commit for which {@link #beforeCommit} was last called has succeeded. */
    default void afterCommit() {}

    /** Returns whether a pending record derives from the given input. */
    default boolean hasRecordsOf(InputId input) {
        return false;
    }

    /** Reads what a {@linkplain Step#pending step} of this operator has saved; empty if it saves nothing. */
    default Optional<Resumed> resume(byte[] pending) {
        return Optional.empty();
    }

    /** Returns the number of records that wait for a call. Other threads may call this, and see an older number. */
    default int pendingCalls() {
        return 0;
    }

    default Kind kind() {
        return Kind.CALL;
    }

    /** Returns whether a step of the open transaction would not come again at once after a rewind. This holds only once for a step. */
    default boolean isDelayedByRewind() {
        return false;
    }

    /** Called when the processor closes. */
    default void close() {}

    /**
     * A record as an operator has received it.
     *
     * @param path that of the unit of work that made it
     * @param ordinal how many records the operator had received from that unit
     */
    record Resumed(Record<?, ?> record, long path, int ordinal) {}

    /** State that passes to the next processor when the task rewinds for a skipped record. */
    interface Lasting {
        /** Called when the processor closes for such a rewind. */
        void rewound();

        /** Called when the processor closes for any other reason, or the task closes. */
        void close();
    }

    /** What work waits for, most telling last. */
    enum Kind {
        TIMER,
        CALL,
        SINK,
        FILL
    }

    /** Describes what the work waits for, as the end of a sentence that starts with the operator's name. */
    Optional<String> describeWait();

    /**
     * A unit of work that the task treats like an input record.
     *
     * @param id tells the step from others of the processor, also after a rollback
     * @param input what exception handlers and dead letters see; null if there is none
     * @param record the record for the processing exception handler; null if there is none
     * @param failure if not null, goes to the processing exception handler whatever its category, in place of the action
     * @param derivation null if the step continues no earlier work
     * @param held what exception handlers and dead letters see if there is no input; may be null
     * @param pending saves the record of a call, so that a replay can {@link #resume} it; null for other work
     */
    record Step(
            Object id,
            long timestamp,
            @Nullable RawInput input,
            @Nullable Record<?, ?> record,
            Runnable action,
            @Nullable Exception failure,
            @Nullable Derivation derivation,
            @Nullable Supplier<HeldResult> held,
            @Nullable Supplier<byte[]> pending) {
        public Step(
                Object id,
                long timestamp,
                @Nullable RawInput input,
                @Nullable Record<?, ?> record,
                Runnable action,
                @Nullable Exception failure) {
            this(id, timestamp, input, record, action, failure, null, null, null);
        }
    }

    /** The services that a task gives to the work of one processor. */
    interface Host {
        /** Registers the work. Call it in the processor's {@code init}. */
        void run(OperatorWork work);

        /** Registers the work of a sink, and returns the action that hands it the current input record. */
        Runnable openSink(SinkTopic topic);

        /** Registers the work that sends a table's rows to its mirror. Without {@code rows}, they cannot be listed. */
        void refill(String name, MirrorSink<?, ?> mirror, Optional<Supplier<RowScan>> rows);

        /** Makes the task call {@link OperatorWork#untilDueMs} soon. Thread-safe. */
        void wake();

        /** Returns whether a skip may undo all that its record has done. */
        boolean skipsWholeRecords();

        /** Returns monotonic time. */
        long nanoTime();

        /**
         * Returns the record at which a replay of the current work starts: the input record, or one that has waited in a store. Null if there is
         * neither.
         */
        @Nullable
        RawInput input();

        /** Returns the derivation of the task's current unit of work. */
        Derivation derivation();

        /** Returns what stands for the processor's name if that is generated. It stays when other operators are added or removed. */
        Optional<String> placeOfUnnamedCall();

        /** Counts a record of the current unit of work, and returns how many the processor had received from that unit. */
        int nextOrdinal();

        /** Returns whether an operator before this one has pending records that derive from the given input. */
        boolean expectsRecordsOf(InputId input);

        /** Returns the category that the application has given to an exception, if any. */
        Optional<ErrorCategory> ownCategory(Throwable error);

        /** Returns the object that this processor shares with its counterparts in the other tasks of the instance. */
        <T> T shared(Class<T> type, Supplier<T> factory);

        /** Returns the state that the previous processor has left, or else a new one. */
        <T extends Lasting> T lasting(Class<T> type, Supplier<T> factory);

        /** Returns the executor for blocking user code. The test driver runs that on the calling thread. */
        Executor blockingCalls();

        /** Returns the application's tracer; null if it has none. */
        @Nullable
        Tracer tracer();

        /** Clears an interrupt that the user's function has left, before the operator calls it for another record. */
        void clearInterrupt();
    }
}
