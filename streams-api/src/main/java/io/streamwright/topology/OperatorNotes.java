package io.streamwright.topology;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The internal processor context through which DSL operators report dropped records and track time.
 *
 * <p>Used only on the task's worker thread.
 */
public interface OperatorNotes {
    /** Returned by {@link #closedMs} if no window of the store has closed yet. */
    long NONE_CLOSED_MS = -1;

    /**
     * Counts the current record as dropped, and writes it to the topic for late records if that applies.
     *
     * @return how many records the operator has dropped for this reason, if a warning is due; otherwise 0
     */
    long dropped(DropReason reason, String detail);

    /**
     * Opens the operator's clock, in {@code init}. Operators that give the same name share one.
     *
     * @param name the name of the operator's store
     * @param observedMs the highest timestamp in that store
     * @param earliestResult maps a stream time to a lower bound for the timestamps of the results still to come
     * @param listener emits the due results; called when time has advanced without a record, and after a pause
     */
    OperatorClock clock(String name, long observedMs, LongUnaryOperator earliestResult, Runnable listener);

    /** Returns the stream time of the upstream operator that opened an {@link OperatorClock} with the given name. */
    long timeMs(String clock);

    /**
     * Returns the highest timestamp of an input record that is not expected to have overtaken older ones. Behind a
     * repartition it can be ahead of the task's stream time, which waits for a watermark.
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
     * Schedules a record for delivery to this processor once an ancestor's current {@code forward} has reached all its
     * children. Processors that wait for the same ancestor get their records upstream first.
     *
     * @param ancestors node names, upstream first; the first one that is forwarding counts
     * @return false if none of them is forwarding; the record is not delivered then
     */
    boolean afterForward(List<String> ancestors, Record<?, ?> record);

    /** Returns any store of the task. Unlike a connected store, it does not appear in the processor's description. */
    StateStore taskStore(String name);
}
