package io.streamwright.topology;

/**
 * The stream time of an operator that closes windows or buffers records. It belongs to the task's transaction.
 *
 * <p>It is normally the highest timestamp that the operator has seen. It trails that while older records are still on
 * their way, and a watermark can advance it without a record.
 *
 * <p>Owner: the task.
 */
public interface OperatorClock {
    /** The value of a time or note that is not known. */
    long NONE = -1;

    /** Returns the stream time, which never decreases. */
    long timeMs();

    /** Notes the timestamp of a record, and returns the stream time. */
    long observe(long timestamp);

    /**
     * Returns whether the transaction takes another due result; call it before each one. If not, the operator must stop
     * emitting. The task then commits, and calls the operator's listener before it takes more input.
     */
    boolean mayEmit();

    /** Returns a note, or {@link #NONE}. Read it in {@code init}: a commit keeps only the notes that were used. */
    long note(String key);

    /** Sets a number that is committed with the offsets; {@link #NONE} removes it. */
    void setNote(String key, long value);
}
