package io.streamwright.store;

import io.streamwright.store.window.Emitted;
import io.streamwright.topology.FormerProgress;

/** A window or session store that records which final results were emitted. Used only on the task's thread. */
public interface EmissionKeeper {
    Emitted emitted();

    /** Returns {@link Emitted#former} for the store's deserialized keys. */
    FormerProgress<?> formerProgress(String name);

    /** Replaces the record in the open transaction. */
    void log(Emitted emitted);

    /**
     * Returns a stream time that the store's operator must have reached, because results were emitted or windows have
     * expired by it; -1 if neither has happened.
     */
    long reachedTimeMs();
}
