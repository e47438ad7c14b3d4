package io.streamwright.task.input;

import io.streamwright.task.rollback.TransactionalState;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A task's stream time, and the times up to which it has closed windows.
 *
 * <p>Both are transactional: a rollback resets them to their committed values.
 *
 * <p>Confined to the task's thread.
 */
public final class TaskTime implements TransactionalState {
    /** No record was seen. */
    public static final long UNKNOWN = -1;

    private final Map<String, Long> closings = new TreeMap<>();
    private long streamTime = UNKNOWN;
    private long inOrderTime = UNKNOWN;
    private long punctuationTime = UNKNOWN;

    // The values at the last mark. Closings are kept when they first change.
    private final Map<String, Long> markedClosings = new HashMap<>();
    private long markedStreamTime;
    private long markedInOrderTime;

    /** Returns the highest timestamp seen by the task, in milliseconds since the epoch; {@link #UNKNOWN} before the first. */
    public long streamTime() {
        return streamTime;
    }

    public void advance(long timestamp) {
        if (timestamp > streamTime) {
            streamTime = timestamp;
        }
    }

    /**
     * Returns the greater of stream time and the highest timestamp of the records presumed to have arrived in order.
     * The two differ after a repartition, where stream time waits for the slowest upstream task. Backs {@link
     * io.streamwright.topology.OperatorNotes#inOrderTimeMs}.
     */
    public long inOrderTime() {
        return Math.max(streamTime, inOrderTime);
    }

    public void advanceInOrder(long timestamp) {
        inOrderTime = Math.max(inOrderTime, timestamp);
    }

    /**
     * Returns the stream time to report to user processors. During a commit their punctuations run just before the
     * task's stream time advances, so this includes the time passed to the last such punctuation.
     */
    public long userStreamTime() {
        return Math.max(streamTime, punctuationTime);
    }

    public void punctuatingAt(long timeMs) {
        punctuationTime = timeMs;
    }

    /** Returns, by store, the time up to which windows have closed and their final results were emitted. */
    public Map<String, Long> closings() {
        return Collections.unmodifiableMap(closings);
    }

    /** Records that a store's windows have closed up to a time, in milliseconds since the epoch. */
    public void close(String store, long closeMs) {
        markedClosings.putIfAbsent(store, closings.getOrDefault(store, UNKNOWN));
        closings.merge(store, closeMs, Math::max);
    }

    /** Remembers the times for {@link #resetToMark}. */
    public void mark() {
        markedStreamTime = streamTime;
        markedInOrderTime = inOrderTime;
    }

    /** Remembers the closings for {@link #returnClosingsToMark}. Unlike the times, a derived result can advance them too. */
    public void markClosings() {
        markedClosings.clear();
    }

    public void resetToMark() {
        streamTime = markedStreamTime;
        inOrderTime = markedInOrderTime;
    }

    /** Returns the step that undoes the closings from the mark until now. */
    public Runnable returnClosingsToMark() {
        Map<String, Long> marked = Map.copyOf(markedClosings);
        return () -> {
            closings.putAll(marked);
            closings.values().removeIf(closeMs -> closeMs == UNKNOWN);
        };
    }

    /** Clears all times. The caller restores the committed ones with {@link #advance} and {@link #close}. */
    @Override
    public void rewound() {
        streamTime = UNKNOWN;
        inOrderTime = UNKNOWN;
        punctuationTime = UNKNOWN;
        closings.clear();
    }
}
