package io.streamwright.task.rollback;

/**
 * In-memory state that belongs to a task's transaction. It must be registered with the task's {@link RollbackRegistry}.
 *
 * <p>The methods change only the state's own fields, so the order in which states are called does not matter.
 */
public interface TransactionalState {

    /** Called when a commit starts. Further changes belong to the next transaction. */
    default void sealed() {}

    /** Called when the transaction that was last sealed has committed. The next one may already have changes. */
    default void committed() {}

    /** Called when the work since the last commit is known never to commit. A rewind follows. */
    default void aborted() {}

    /** Drops all changes since the last successful commit. Called before the processors are recreated. */
    void rewound();

    /** Called when the task has closed. The outcome of its last commit may be unknown. */
    default void closed() {}
}
