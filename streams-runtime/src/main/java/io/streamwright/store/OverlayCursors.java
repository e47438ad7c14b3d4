package io.streamwright.store;

import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;

/**
 * The scans of one {@link Overlay} that read its writes in portions, so that a scan which ends early costs only what it has returned.
 *
 * <p><b>Rule: a cursor returns the writes as of its creation.</b> So it copies all that it has yet to read before any of that changes.
 *
 * <p>Thread-safe, since a processor may pass an iterator to another thread. A cursor reads the overlay under this object's monitor. Only the task's
 * thread opens cursors and writes.
 */
final class OverlayCursors {
    private static final int FIRST_PORTION = 8;
    private static final int MAX_PORTION = 256;

    /** Bounds what leaked iterators add to each write. */
    private static final int MAX_UNFINISHED = 4;

    private final Source source;
    private final List<Cursor> unfinished = new ArrayList<>();

    // Volatile: changed under the monitor, and read without it before each write.
    private volatile boolean hasUnfinished;

    interface Source {
        /** Returns the first writes of a range, in iteration order. Their values are still in the overlay. */
        List<Change> first(KeyRange range, boolean forward, int maxChanges);
    }

    OverlayCursors(Source source) {
        this.source = source;
    }

    synchronized Cursor open(KeyRange range, boolean forward) {
        if (unfinished.size() == MAX_UNFINISHED) {
            unfinished.getFirst().finish();
        }
        var cursor = new Cursor(range, forward);
        unfinished.add(cursor);
        hasUnfinished = true;
        return cursor;
    }

    /** Returns whether a cursor still reads the overlay. Otherwise a write need not pass {@link #write}. */
    boolean hasUnfinished() {
        return hasUnfinished;
    }

    /** Runs a change of the overlay that concerns one key. It must not call an iterator, whose reader may wait for this monitor. */
    synchronized void write(Bytes key, Runnable change) {
        for (int index = unfinished.size() - 1; index >= 0; index--) {
            if (unfinished.get(index).unread.contains(key)) {
                unfinished.get(index).finish();
            }
        }
        change.run();
    }

    /** Lets the overlay change in any way. */
    void finishAll() {
        if (hasUnfinished) {
            synchronized (this) {
                List.copyOf(unfinished).forEach(Cursor::finish);
            }
        }
    }

    final class Cursor {
        private final boolean forward;
        private KeyRange unread;
        private int portion = FIRST_PORTION;
        private boolean isFinished;

        /** What was unread when the cursor had to finish. */
        private List<Change> copied = List.of();

        private Cursor(KeyRange range, boolean forward) {
            this.unread = range;
            this.forward = forward;
        }

        /** Returns copies of the next writes; none at the end. */
        List<Change> next() {
            synchronized (OverlayCursors.this) {
                if (isFinished) {
                    List<Change> rest = copied;
                    copied = List.of();
                    return rest;
                }
                List<Change> changes = read(portion);
                portion = Math.min(2 * portion, MAX_PORTION);
                return changes;
            }
        }

        private void finish() {
            copied = read(Integer.MAX_VALUE);
        }

        private List<Change> read(int maxChanges) {
            List<Change> changes = source.first(unread, forward, maxChanges);
            changes.replaceAll(Change::copy);
            if (changes.size() < maxChanges) {
                close();
            } else {
                // The reader may change the key that it gets.
                unread = unread.beyond(Bytes.wrap(changes.getLast().key().get().clone()), forward);
            }
            return changes;
        }

        void close() {
            synchronized (OverlayCursors.this) {
                isFinished = true;
                unfinished.remove(this);
                hasUnfinished = !unfinished.isEmpty();
            }
        }
    }
}
