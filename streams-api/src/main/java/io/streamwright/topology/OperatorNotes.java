package io.streamwright.topology;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The internal processor context through which DSL operators report dropped records and track time.
 *
 * <p>Used only on the task's worker thread.
 */
public interface OperatorNotes extends ProcessingContext, OriginContext, CacheAccounting {
    /** Returned by {@link #closedMs} if no window of the store has closed yet. */
    long NONE_CLOSED_MS = -1;

    /**
     * Returns the internal side of the context that a task has passed to an operator.
     *
     * @throws IllegalArgumentException if the context is not a task's
     */
    static OperatorNotes of(ProcessingContext context) {
        if (context instanceof OperatorNotes internal) {
            return internal;
        }
        throw new IllegalArgumentException("a DSL operator needs the context of a task, but got "
                + context.getClass().getName() + ": test the topology with TopologyTestDriver");
    }

    /**
     * Counts the current record as dropped. A late record is also written to {@code late.records.topic}, if that is
     * configured.
     *
     * @param detail describes why this record was dropped
     * @return how many records the operator has dropped for this reason, if the caller should log a warning now;
     *     otherwise 0
     */
    long dropped(DropReason reason, String detail);

    /**
     * Emits a result that this operator has held back, such as a closed window, as a unit of work of its own. If it fails, the
     * record that the task is processing is neither skipped nor named, and this method returns unless the task must rewind. If that
     * record is undone later, so is the result, which an {@link Undoable} operator must then hold again.
     *
     * @param result called only around failures
     * @param work reads and forwards the result. It is not run for a skipped one, so the operator must have removed the
     *     result before
     */
    default void emit(Supplier<HeldResult> result, Runnable work) {
        emit(result, false, work);
    }

    /**
     * Emits a table's update as {@link #emit(Supplier, Runnable)} does.
     *
     * @param isRetractedLater whether the row's next update has this one as its old value. Only a failing step is skipped
     *     then, since an aggregation on another branch would subtract a value that it has never added
     */
    void emit(Supplier<HeldResult> result, boolean isRetractedLater, Runnable work);

    /** Notes that a join has found nothing in a store for the current record, which may therefore be in the wrong partition. */
    void missed(String store, Object key);

    /** Notes that the current record may change an object on the heap, which only a rewind would undo. */
    void noteEffect();

    /** Returns a number that grows with each effect of a record, such as a write to a store. */
    long effects();

    /** Returns the task's log, to which an {@link Undoable} operator adds its changes on the heap. */
    UndoLog undoLog();

    /**
     * Runs the {@code init} of a user's object. Returns the step that must precede each of its calls, so that a skip covers its fields.
     * At a clean stop, the operator is then closed within the last transaction, and must remain usable.
     */
    Runnable initUserCode(Object code, Runnable init);

    /**
     * Runs {@code work} with a buffered record as the current record, so that a drop is attributed to it.
     *
     * @param origin the buffered record's topic, partition and offset; empty if it had no input record
     */
    void withOrigin(Optional<RecordMetadata> origin, long timestamp, Runnable work);

    /**
     * Returns the clock that tracks this operator's stream time, creating it on first use. Call it in the processor's
     * {@code init}. Operators that give the same name share a clock.
     *
     * @param name the name of the operator's store
     * @param observedMs the highest timestamp in that store
     * @param earliestResult maps a stream time to a lower bound for the timestamps of the results still to come
     * @param listener emits the results that are due, such as closed windows; called when time has advanced without a
     *     record, and to resume after {@code mayEmit()} returned false
     */
    OperatorClock clock(String name, long observedMs, LongUnaryOperator earliestResult, Runnable listener);

    /**
     * Returns the stream time of an upstream operator, from its {@link OperatorClock}.
     *
     * @param clock the name of that operator's store, which identifies its clock
     */
    long timeMs(String clock);

    /**
     * Returns the highest timestamp among the task's input records, leaving out those that may have arrived ahead of
     * older records. Downstream of a repartition topic it can exceed the task's stream time, which advances only when
     * all upstream tasks have reported their progress.
     */
    long inOrderTimeMs();

    /**
     * Returns the window close time up to which a store's final results have been emitted, or {@link #NONE_CLOSED_MS}.
     * It is committed with the offsets, as in Kafka Streams.
     */
    long closedMs(String store);

    /** Records that final results have been emitted for the windows that close up to {@code closeMs}. */
    void closed(String store, long closeMs);

    /**
     * Records in a window or session store, and so in its changelog, that final results of its windows were emitted.
     * Unlike {@link #closed}, this survives the loss of the offset metadata. It costs a changelog record in this
     * transaction, so call it only after emitting. The time of the store's clock is recorded too.
     *
     * @param progress named numbers that say how far the emission has come; others keep their values
     */
    void logEmission(String store, Map<String, Long> progress);

    /** Returns the number last passed to {@link #logEmission} under a name, or {@link OperatorClock#NONE}. */
    long loggedEmission(String store, String name);

    /** Returns such a number as the tasks had logged it that held the store's keys before a rescale. */
    <K> FormerProgress<K> formerProgress(String store, String name);

    /**
     * Returns a function that defers a record: it is delivered to this processor once an upstream node's current {@code
     * forward} call has reached all of that node's children. Processors that wait for the same node get their records
     * upstream first. The function returns false, and the record is not delivered, if none of the nodes is forwarding.
     * Call this in {@code init}.
     *
     * @param ancestors the names of the nodes to wait for, upstream first; the first one that is inside a {@code
     *     forward} call is used
     */
    Predicate<Record<?, ?>> afterForward(List<String> ancestors);

    /** Returns the services for work that this processor does between input records. */
    OperatorWork.Host host();

    /**
     * Returns the task's store with the given name, even if it is not connected to this processor. The topology
     * description therefore need not list the store for this processor.
     */
    StateStore taskStore(String name);

    /** Returns the memory of this processor; empty unless it is a {@link RememberingNode}, and the task has the store for that. */
    Optional<RowMemory> rowMemory();

    /** Returns the {@linkplain #rowMemory memory} of any processor of the task. */
    Optional<RowMemory> rowMemoryOf(String processor);

    /** Returns whether a store is connected to another processor than this one. */
    boolean sharesStore(String name);

    /**
     * Declares, in {@code init}, that this processor forwards the table in a store. A later call replaces the outlet.
     *
     * @param outlet gets the writes of other code to that store
     */
    void forwardsTable(String store, TableOutlet<?, ?> outlet);

    /** Forwards a record to the named children, except those that {@link #without} keeps it from. */
    void forwardToSome(Record<?, ?> record, Set<String> children);

    /** Runs {@code work}, during which no record reaches the named nodes. */
    void without(Set<String> nodes, Runnable work);

    /** Returns whether the task's input record is a replayed dead letter, which later records have overtaken. */
    boolean isReplay();

    /** Returns false if the application's handlers skip nothing, so that every record that is sent will be processed. */
    boolean maySkipRecords();

    /** Returns the serialized value of the input record that is being processed; null if there is none. */
    byte @Nullable [] inputValue();

    /**
     * Declares, in {@code init}, how a record continues that had waited in a store, has failed on leaving it, and is replayed.
     *
     * @param release deserializes and forwards the record
     */
    void resumesWith(String store, Consumer<HeldResult> release);
}
