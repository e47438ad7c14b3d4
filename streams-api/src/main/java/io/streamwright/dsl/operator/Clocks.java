package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import java.util.function.LongUnaryOperator;

/** Opens the {@link OperatorClock} with which an operator tracks its own stream time. */
public final class Clocks {
    private Clocks() {}

    /**
     * Opens the clock that tracks an operator's stream time.
     *
     * @param name the name of the operator's store; operators of a task that give the same name share a clock
     * @param observedMs the highest timestamp in that store
     * @param earliestResult maps a stream time to a lower bound for the timestamps of the operator's future results,
     *     or to {@link Long#MIN_VALUE} if none is known
     * @param listener emits due results when time advances without a record, or after a commit interrupted emitting
     */
    public static OperatorClock open(
            ProcessingContext context,
            String name,
            long observedMs,
            LongUnaryOperator earliestResult,
            Runnable listener) {
        return OperatorNotes.of(context).clock(name, observedMs, earliestResult, listener);
    }
}
