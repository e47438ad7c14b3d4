package io.streamwright.processor;

import java.io.IOException;

/** Notifies a store that its task's transaction has committed. Called on the task's worker thread. */
@FunctionalInterface
public interface CommitCallback {

    /**
     * Called after the transaction has committed.
     *
     * @throws IOException if the store cannot record the commit; this stops the task
     */
    void onCommit() throws IOException;
}
