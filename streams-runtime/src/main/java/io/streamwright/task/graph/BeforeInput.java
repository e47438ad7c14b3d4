package io.streamwright.task.graph;

import java.util.function.UnaryOperator;

/**
 * Work that a task finishes before it does anything else, in as many transactions as it takes. Meanwhile event time stands
 * still, also for the tasks behind it.
 *
 * <p>Confined to the task's thread.
 */
public interface BeforeInput {

    /** Returns whether work is left. Only a rewind can make that true again. */
    boolean isPending();

    /** Does at most one unit of work in the open transaction. */
    void runNext();

    /** Describes the work that is left. */
    OperatorWait describe(UnaryOperator<String> labels);

    /** Called when the task's processors are closed. */
    default void close() {}
}
