package io.streamwright.store;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CopiedEntries;
import io.streamwright.store.view.StoreIterator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a store's uncommitted changes merged with its committed entries, as of the iterator's creation.
 *
 * <p>Unless a cursor has copied them, the values of the changes are in their overlays until {@link #copyChanges}. Committed entries come from the backend, or from memory after {@link #detach}.
 *
 * <p>A processor may pass it to one other thread. Calls of the backend hold the monitor, because reading a closed storage would crash the JVM.
 */
final class MergedIterator implements StoreIterator {
    /** Null if {@code changes} has all of them. */
    private final OverlayCursors.@Nullable Cursor cursor;

    private final Comparator<Bytes> order;
    private final Consumer<MergedIterator> onClose;
    private List<Change> changes;
    private BytesIterator committed;
    private int nextChange;
    /** The current entry; null when exhausted. */
    private @Nullable Entry entry;

    // Volatile: changed under the monitor, read without.
    private volatile boolean closed;

    /** Used by the store's thread only. */
    boolean hasCopiedChanges;

    // For the metrics of OpenIterators.
    long timerStart;
    long firstSeenMs = Long.MAX_VALUE;

    /**
     * Creates an iterator positioned at the first entry.
     *
     * @param changes the latest uncommitted write of each key, in iteration order
     * @param committed the committed entries in the same order; closed with this iterator
     * @param onClose called once, on the first close
     */
    MergedIterator(List<Change> changes, BytesIterator committed, boolean forward, Consumer<MergedIterator> onClose) {
        this(changes, null, committed, forward, onClose);
    }

    /** Creates an iterator that reads the changes when it needs them, and closes their cursor. */
    MergedIterator(
            OverlayCursors.Cursor cursor, BytesIterator committed, boolean forward, Consumer<MergedIterator> onClose) {
        this(cursor.next(), cursor, committed, forward, onClose);
    }

    private MergedIterator(
            List<Change> changes,
            OverlayCursors.@Nullable Cursor cursor,
            BytesIterator committed,
            boolean forward,
            Consumer<MergedIterator> onClose) {
        this.changes = changes;
        this.cursor = cursor;
        this.committed = committed;
        this.order = forward ? Comparator.naturalOrder() : Comparator.reverseOrder();
        this.onClose = onClose;
        this.entry = findNext();
    }

    /** Merges the sorted changes of two transactions. For equal keys, the newer change wins. */
    static List<Change> merge(List<Change> older, List<Change> newer, boolean forward) {
        if (older.isEmpty()) {
            return newer;
        }
        Comparator<Bytes> order = forward ? Comparator.naturalOrder() : Comparator.reverseOrder();
        List<Change> merged = new ArrayList<>(older.size() + newer.size());
        int next = 0;
        for (Change change : newer) {
            while (next < older.size() && order.compare(older.get(next).key(), change.key()) < 0) {
                merged.add(older.get(next++));
            }
            if (next < older.size() && older.get(next).key().equals(change.key())) {
                next++;
            }
            merged.add(change);
        }
        merged.addAll(older.subList(next, older.size()));
        return merged;
    }

    @Override
    public boolean isValid() {
        return entry != null;
    }

    @Override
    public Bytes key() {
        return current().key;
    }

    @Override
    public byte[] value() {
        return current().value;
    }

    private Entry current() {
        Entry current = entry;
        if (current == null) {
            throw new IllegalStateException("the iterator is exhausted");
        }
        return current;
    }

    @Override
    public synchronized void advance() {
        if (closed) {
            throw new InvalidStateStoreException("an iterator was used after it was closed: its task may have moved");
        }
        entry = findNext();
    }

    private @Nullable Entry findNext() {
        while (hasChange()) {
            Change change = changes.get(nextChange);
            int compared = committed.isValid() ? order.compare(committed.key(), change.key()) : 1;
            if (compared < 0) {
                return takeCommitted();
            }
            if (compared == 0) {
                committed.advance();
            }
            nextChange++;
            byte[] value = change.value();
            if (value != null) {
                return new Entry(change.key(), value);
            }
        }
        return committed.isValid() ? takeCommitted() : null;
    }

    private boolean hasChange() {
        if (nextChange == changes.size() && cursor != null && !changes.isEmpty()) {
            changes = cursor.next();
            nextChange = 0;
        }
        return nextChange < changes.size();
    }

    private Entry takeCommitted() {
        Entry taken = new Entry(committed.key(), committed.value());
        committed.advance();
        return taken;
    }

    /** Copies the values of the remaining changes, so that the overlays may reuse their memory. */
    synchronized void copyChanges() {
        hasCopiedChanges = true;
        for (int index = nextChange; cursor == null && index < changes.size(); index++) {
            changes.set(index, changes.get(index).copy());
        }
    }

    /** Copies the remaining committed entries, so that later commits do not affect this iterator. */
    synchronized void detach() {
        if (closed) {
            return;
        }
        BytesIterator rest = CopiedEntries.of(committed);
        committed.close();
        committed = rest;
    }

    @Override
    public void close() {
        // The entry stays, or a reader on another thread could take the close for the end of the range.
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            if (cursor != null) {
                cursor.close();
            }
            committed.close();
        }
        onClose.accept(this);
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    private record Entry(Bytes key, byte[] value) {}
}
