package io.streamwright.task.graph;

import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Work of a task apart from its input, which the task runs unit by unit in its transactions.
 *
 * <p>Confined to the task's thread. No method may wait for the network.
 */
public interface WorkSource {
    /** Returns the same value for the whole life of the source. */
    Precedence precedence();

    /** Returns whether {@link #runNext} has something to do. Needs no open transaction. */
    boolean isDue(long nowMs);

    /** Returns in how many milliseconds an idle worker must ask again; {@link Long#MAX_VALUE} if its next poll is soon enough. */
    default long untilDueMs() {
        return Long.MAX_VALUE;
    }

    /** Returns whether input must wait for this source, even while it is not due. */
    boolean holdsInput();

    /** Returns whether the task has not caught up, although this source holds no input. */
    default boolean owesResults() {
        return false;
    }

    /** Runs at most one unit in the open transaction. */
    Unit runNext();

    /** Describes the work that is left, with the names that {@code labels} gives to nodes. */
    default Optional<OperatorWait> describeWait(UnaryOperator<String> labels) {
        return Optional.empty();
    }

    /** Called when the task's processors are closed, also for a rewind. */
    default void close() {}

    /** A source of {@link Precedence#EXCLUSIVE} precedence that never waits for anything. */
    interface Exclusive extends WorkSource {
        @Override
        default Precedence precedence() {
            return Precedence.EXCLUSIVE;
        }

        @Override
        default boolean isDue(long nowMs) {
            return holdsInput();
        }
    }

    /** When a source runs. Sources of equal precedence run in the order in which they were added. */
    enum Precedence {
        /**
         * It holds input until it has finished, in as many transactions as that takes. Meanwhile no punctuation runs, and event time
         * stands still, also for the tasks behind this one. Only a rewind can give it new work.
         */
        EXCLUSIVE,
        /** It runs at the start of a turn for as long as it is due. */
        BEFORE_RECORDS,
        /**
         * It continues work that has entered the graph. It is asked for a unit before each input record, whether due or not. If it
         * holds input, the graph is full, so sources of the other kinds wait too.
         */
        BETWEEN_RECORDS
    }

    /** What a source has run. */
    enum Unit {
        NONE,
        /** A record that has passed through the graph from its source node. */
        RECORD,
        /** Work that began inside the graph, such as a timer or a stored row. */
        STEP,
        /** A record that has reached no processor. It takes room in the transaction, but does not count as finished work. */
        LEFT_OUT
    }
}
