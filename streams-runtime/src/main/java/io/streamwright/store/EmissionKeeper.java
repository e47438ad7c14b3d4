package io.streamwright.store;

import io.streamwright.store.window.Emitted;

/** A window or session store that records which final results were emitted. Used only on the task's thread. */
public interface EmissionKeeper {
    Emitted emitted();

    /** Replaces the record in the open transaction. */
    void log(Emitted emitted);
}
