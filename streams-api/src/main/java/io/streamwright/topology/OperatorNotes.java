package io.streamwright.topology;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * A context that takes down what operators tell their task, beside what they forward.
 *
 * <p>Owner: the task.
 */
public interface OperatorNotes {
    /** No window of a store has closed yet. */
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

    /** Returns the time of an upstream operator's clock. */
    long timeMs(String clock);

    /**
     * Returns the time up to which windows of a store have closed, their final results passed on; {@link #NONE_CLOSED_MS} if none has. It
     * is committed with the offsets, where Kafka Streams keeps it too.
     */
    long closedMs(String store);

    /** The final results of windows that close up to a time were passed on. */
    void closed(String store, long closeMs);

    /**
     * Has this processor receive a record when an ancestor's current {@code forward} has reached all its children. Processors that wait
     * for the same ancestor get their records upstream first.
     *
     * @param ancestors node names, upstream first; the first one that is forwarding counts
     * @return false if none of them is forwarding; the record is not delivered then
     */
    boolean afterForward(List<String> ancestors, Record<?, ?> record);

    /** Returns a store of the task without a connection to it, which would show in the topology's description. */
    StateStore taskStore(String name);
}
