package io.streamwright.topology;

/**
 * The stream time of an operator that closes windows or buffers records. It is committed and rolled back with the
 * task's transaction.
 *
 * <p>It is normally the highest timestamp that the operator has seen. It lags behind that while older records are still
 * in flight, and a watermark can advance it without a record. Used only on the task's worker thread.
 */
public interface OperatorClock {
    /** Stands for an unknown stream time, or for a key that has no value from {@link #setNote}. */
    long NONE = -1;

    /** Returns the stream time, which never decreases. */
    long timeMs();

    /** Notes the timestamp of a record, and returns the stream time. */
    long observe(long timestamp);

    /**
     * Returns whether the current transaction has room for another result that stream time has made due, such as a
     * closed window; call it before each one. If not, the operator must stop emitting. The task then commits, and calls
     * the listener passed to {@link OperatorNotes#clock} before processing more input.
     */
    boolean mayEmit();

    /**
     * Returns the value stored with {@link #setNote}, or {@link #NONE}. Read it in {@code init}, because a commit keeps
     * only the notes that were accessed.
     */
    long note(String key);

    /**
     * Stores a named number (a note) that is committed with the task's input offsets, and so survives a restart. {@link
     * #NONE} removes it.
     */
    void setNote(String key, long value);
}
