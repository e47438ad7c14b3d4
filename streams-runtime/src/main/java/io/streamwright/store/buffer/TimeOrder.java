package io.streamwright.store.buffer;

import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.store.view.StoreIterator;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Caches the first entries of a suppression buffer's time index.
 *
 * <p>The cache holds exactly the store's index entries below {@code unread}. A small buffer is therefore scanned only
 * once, and a large one once for every {@link #MAX_CACHED} updates that leave it.
 *
 * <p>Confined to the task's thread.
 */
public final class TimeOrder {
    private static final int MAX_CACHED = 1_024;

    private final StoreBytes store;
    private final NavigableSet<byte[]> cached = new TreeSet<>(Arrays::compareUnsigned);

    /** The key from which index entries are only in the store; null if all are cached. */
    private @Nullable Bytes unread = BufferFormat.INDEX.start();

    public TimeOrder(StoreBytes store) {
        this.store = store;
    }

    /** Notes that the store has an index entry. */
    public void added(Bytes entry) {
        if (unread == null || Arrays.compareUnsigned(entry.get(), unread.get()) < 0) {
            cached.add(entry.get());
            if (cached.size() > MAX_CACHED) {
                unread = Bytes.wrap(cached.last());
                cached.pollLast();
            }
        }
    }

    /** Notes that the store does not have an index entry. */
    public void removed(Bytes entry) {
        cached.remove(entry.get());
    }

    /** Returns the index entry of the earliest update; null if there is none. */
    public @Nullable Bytes first() {
        if (cached.isEmpty() && unread != null) {
            // Starting behind the entries that have left avoids scanning their tombstones.
            try (StoreIterator entries = store.iterate(new KeyRange(unread, BufferFormat.INDEX.end()), true)) {
                for (; entries.isValid() && cached.size() < MAX_CACHED; entries.advance()) {
                    cached.add(entries.key().get());
                }
                unread = entries.isValid() ? entries.key() : null;
            }
        }
        return cached.isEmpty() ? null : Bytes.wrap(cached.first());
    }
}
