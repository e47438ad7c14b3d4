package io.streamwright.transaction;

/**
 * The result of an asynchronous call, such as a commit or an abort, queued for the stream thread that runs the task.
 */
public interface TransactionEvent {
    /**
     * Passes the result of the asynchronous call to the task's transaction, unless the call was abandoned. Must be
     * called on the task's thread.
     *
     * @throws TransactionFailedException if the error handler stops the task
     * @throws RuntimeException from the task, when it returns to its last commit
     */
    void deliver(long nowMs);
}
