package io.streamwright.topology;

/**
 * A store that tracks its operator's stream time transactionally, so that the operator treats the same records as late
 * after an abort or a crash.
 *
 * <p>Used only on the task's worker thread.
 */
public interface StreamTimeKeeper {

    /** Returns the highest timestamp of a record that is in the store, in ms since the epoch; -1 before the first. */
    long streamTimeMs();
}
