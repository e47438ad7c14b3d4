package io.streamwright.topology;

/**
 * A window or session store that operators can ask to keep windows past its retention period. Used only on the task's
 * worker thread.
 */
public interface ExpiringStore {
    /**
     * Keeps windows beyond the store's retention. Expired windows do not come back. A call replaces the holder's previous one, and the
     * earliest time of all holders counts. Retained windows survive a restore, but the request does not: repeat it before the next write.
     *
     * @param holder identifies the operator
     * @param timeMs the earliest window start, or session end, to keep
     */
    void retainFrom(String holder, long timeMs);
}
