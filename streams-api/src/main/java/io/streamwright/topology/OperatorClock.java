package io.streamwright.topology;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The stream time of an operator that closes windows or buffers records. It is committed and rolled back with the
 * task's transaction.
 *
 * <p>It is normally the highest timestamp that the operator has seen. It lags behind that while older records are still
 * on their way, as through a repartition topic. It can also advance without a record, to the watermark: the event time
 * up to which all upstream tasks have written. Used only on the task's worker thread.
 */
public interface OperatorClock {
    /**
     * Means "no value": returned for a stream time that is not known yet, and for a name under which {@link #setNote}
     * has stored no number.
     */
    long NONE = -1;

    /** Returns the stream time, which never decreases. */
    long timeMs();

    /**
     * Advances the operator's stream time towards a record's timestamp, and returns the new stream time. It stays below
     * the timestamp while older records are still expected, and does not follow a record that is ahead of the wall clock.
     */
    long observe(long timestamp);

    /** Returns an observed timestamp, or the stream time, if only that timestamp is ahead of the wall clock. */
    long timeOf(long observedTimestamp);

    /** Returns whether stream time waits for older records before it follows those that the operator has observed. */
    boolean isBehindRecords();

    /**
     * Returns whether the operator may emit one more time-triggered result, such as a closed window, in the current
     * transaction, whose size is limited. Call it before each such result, and stop emitting if it returns false. The
     * task then commits and, before processing more input, resumes the operator through the listener passed to {@link
     * OperatorNotes#clock}.
     */
    boolean mayEmit();

    /**
     * Announces that the operator holds results back. Time behind the next repartition then waits for them, and the
     * task's status can say when they are due.
     *
     * @param dueMs maps the highest timestamp observed to the stream time at which a held result is due, or to {@link
     *     #NONE}; called about once per commit
     */
    default void holdsResultsUntil(LongUnaryOperator dueMs) {}

    /**
     * Announces that an old record changes nothing that the operator has emitted as final, and is not dropped. Its time then
     * does not wait for results that other operators of the task hold back.
     */
    default void acceptsOldRecords() {}

    /**
     * Announces that the operator may hold a result beyond the time at which it is due, and that it reports the first such
     * time to {@link #holdsResultsUntil}. The operators behind it then wait for that result.
     *
     * @param closedEndMs gives the window end up to which the operator has stopped waiting for an idle input, or {@link #NONE}
     */
    default void mayHoldDueResults(LongSupplier closedEndMs) {}

    /**
     * Returns the window end up to which the operator must not wait for an idle input, or {@link #NONE}. During a switch, that
     * includes the windows for which the other application has stopped waiting.
     */
    default long closedEndMs() {
        return NONE;
    }

    /** Returns whether records were held back since the last commit, as by a drain, a pause, a fill or an outage of the log. */
    default boolean hasSilencedInputs() {
        return false;
    }

    /** Returns whether another application is about to take over, which may have merged the held updates of a table differently. */
    default boolean isSwitching() {
        return false;
    }

    /**
     * Returns the number that the operator saved under {@code key} with {@link #setNote}, possibly before a restart, or
     * {@link #NONE}. Read it in the processor's {@code init}, because a commit discards the saved numbers that have
     * been neither read nor set since then.
     */
    long note(String key);

    /**
     * Stores a named number (a note) that is committed with the task's input offsets, and so survives a restart. {@link
     * #NONE} removes it.
     */
    void setNote(String key, long value);
}
