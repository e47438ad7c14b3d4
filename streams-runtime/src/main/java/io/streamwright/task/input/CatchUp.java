package io.streamwright.task.input;

import io.streamwright.topology.OperatorWork;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Tells up to which moment the records of a task are <em>processed</em>: consumed, and through the calls on their way.
 *
 * <p>Under steady traffic, there may never be a time without unread records or pending calls. So this notes the backlog of
 * one moment, and waits only for that: first for the input, then for each operator's calls in turn.
 *
 * <p>Confined to the task's thread.
 *
 * @param <T> names a moment
 */
public final class CatchUp<T> {
    private T reached;
    private T noted;
    private BooleanSupplier isNotedProcessed = () -> true;

    /** Starts at a moment before all records. */
    public CatchUp(T start) {
        this.reached = start;
        this.noted = start;
    }

    /** Returns the last result of {@link #poll}. */
    public T reached() {
        return reached;
    }

    /**
     * Returns the latest moment whose records are known to be processed. Ask again until that is late enough.
     *
     * @param isConsumed tells, now or later, whether the input that exists now is consumed
     * @param work the calls that the records pass, parents first
     */
    public T poll(T now, BooleanSupplier isConsumed, Collection<OperatorWork> work) {
        var backlog = new Backlog(isConsumed, List.copyOf(work).iterator());
        if (backlog.isProcessed()) {
            noted = now;
        } else if (!isNotedProcessed.getAsBoolean()) {
            return reached;
        }
        reached = noted;
        noted = now;
        isNotedProcessed = backlog::isProcessed;
        return reached;
    }

    private static final class Backlog {
        private final Iterator<OperatorWork> rest;
        private BooleanSupplier hasPassed;

        Backlog(BooleanSupplier isConsumed, Iterator<OperatorWork> work) {
            this.hasPassed = isConsumed;
            this.rest = work;
        }

        boolean isProcessed() {
            while (hasPassed.getAsBoolean()) {
                if (!rest.hasNext()) {
                    return true;
                }
                hasPassed = rest.next().notePendingCalls();
            }
            return false;
        }
    }
}
