package io.streamwright.transaction.committer;

import io.streamwright.log.client.WriterLoad;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The committers of an instance: a few that all tasks share, or one for each task. Thread-safe. */
public interface Committers {
    /**
     * Returns the writer for a task that this instance has just been assigned.
     *
     * @param load the topics that the task writes
     */
    TaskWriter writerFor(TaskId task, WriterLoad load);

    /**
     * Adds a worker to those that seal their tasks together.
     *
     * @param wake makes the worker look at its attendee soon
     */
    Gathering.Attendee attend(Runnable wake);

    /** Returns the transactional ids under which these tasks commit. */
    Set<String> transactionalIds(List<TaskId> tasks);

    /** Returns the transactional id that a task has to itself; empty if it shares transactions. */
    Optional<String> exclusiveId(TaskId task);

    /** Notes that an instance has just left the group, so that its transactions can be closed during the rebalance. */
    default void instanceDeparted() {
        // a task's own transactional id is closed by its next owner
    }

    /**
     * Replaces each producer once it has no transaction. A producer keeps asking for the topics that it has written, and so makes the
     * brokers create those that are deleted.
     */
    void renewProducers();

    /** Returns whether committed output may wait behind a transaction that a committer has yet to end. */
    boolean mayHoldBackOutput();
}
