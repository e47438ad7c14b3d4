package io.streamwright.topology;

/**
 * A window or session store that operators can ask to keep windows past its retention period. Used only on the task's
 * worker thread.
 */
public interface ExpiringStore {
    /**
     * Asks the store to keep the windows from {@code timeMs} onward, even past its retention period. Windows that have
     * already expired do not come back. A call replaces the same operator's previous request, and the earliest time
     * that any operator requested applies. Retained windows survive a restore, but the request does not: repeat it
     * before the next write.
     *
     * @param holder identifies the requesting operator
     * @param timeMs the earliest window start, or session end, to keep
     */
    void retainFrom(String holder, long timeMs);

    /** Returns whether the store ignores writes to windows with this start, or sessions with this end, as too old. */
    boolean hasExpired(long timeMs);
}
