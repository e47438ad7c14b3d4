package io.streamwright.task.timer;

import io.streamwright.state.KeyValueStore;
import io.streamwright.store.committed.HeaderBytes;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;

/**
 * The trace contexts in which timers were set.
 *
 * <p>A row's key is that of a wall-clock timer with the same id and the due time -1. It lies beyond the range of the {@link
 * DueIndex}, so releases without traces ignore it. Its value is the context as {@link HeaderBytes}. A row with the id of four
 * zeros and the due time -2 marks a store that has had a context, so that the timers of other stores cost no lookup.
 *
 * <p>Confined to the task's thread.
 */
final class TimerContexts {
    private static final Header[] NONE = {};
    static final Bytes MARK = key(-2, new byte[Integer.BYTES]);

    private final KeyValueStore<Bytes, byte[]> store;
    private boolean isMarked;

    TimerContexts(KeyValueStore<Bytes, byte[]> store) {
        this.store = store;
        this.isMarked = store.get(MARK) != null;
    }

    void put(byte[] id, Header[] context) {
        if (context.length == 0) {
            return;
        }
        if (!isMarked) {
            store.put(MARK, new byte[1]);
            isMarked = true;
        }
        store.put(key(-1, id), HeaderBytes.before(context, new byte[0]));
    }

    /** Removes and returns a timer's context, which is empty if it has none. */
    Header[] remove(byte[] id) {
        byte[] stored = isMarked ? store.get(key(-1, id)) : null;
        if (stored == null) {
            return NONE;
        }
        store.put(key(-1, id), null);
        return HeaderBytes.of(stored);
    }

    private static Bytes key(long dueMs, byte[] id) {
        return DueIndex.key(StoredTimers.WALL_CLOCK, dueMs, id);
    }
}
