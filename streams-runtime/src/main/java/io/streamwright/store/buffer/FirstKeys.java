package io.streamwright.store.buffer;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Caches the first keys of a time index in a store, so that finding the earliest costs the same however many there are.
 *
 * <p>The cache holds exactly the index's keys below {@code unread}. A small index is therefore scanned only once, and a
 * large one once for every {@link #LOADED} keys that leave it.
 *
 * <p>Confined to the task's thread.
 */
public final class FirstKeys {
    private static final int LOADED = 1_024;

    private final Scan scan;
    private final int capacity;
    private final NavigableSet<byte[]> cached = new TreeSet<>(Arrays::compareUnsigned);

    /** The key from which the index is only in the store; null if all of it is cached. */
    private @Nullable Bytes unread;

    /**
     * Creates an empty cache.
     *
     * @param start a lower bound for the keys in the store
     * @param capacity the number of keys from which an added key displaces the last one
     */
    public FirstKeys(Bytes start, int capacity, Scan scan) {
        this.unread = start;
        this.capacity = capacity;
        this.scan = scan;
    }

    /** Notes that the store has a key. */
    public void added(Bytes key) {
        if (unread == null || Arrays.compareUnsigned(key.get(), unread.get()) < 0) {
            cached.add(key.get());
            if (cached.size() > capacity) {
                unread = Bytes.wrap(cached.pollLast());
            }
        }
    }

    /** Notes that the store does not have a key. */
    public void removed(Bytes key) {
        cached.remove(key.get());
    }

    /** Returns the first key of the index; null if there is none. */
    public @Nullable Bytes first() {
        if (cached.isEmpty() && unread != null) {
            // Starting behind the keys that have left avoids scanning their tombstones.
            scan.keys(unread, LOADED + 1).forEach(key -> cached.add(key.get()));
            unread = cached.size() > LOADED ? Bytes.wrap(cached.pollLast()) : null;
        }
        return cached.isEmpty() ? null : Bytes.wrap(cached.first());
    }

    /** Reads the index from its store. */
    public interface Scan {
        /** Returns the first {@code limit} keys that are not below {@code from}, or all if there are fewer. */
        List<Bytes> keys(Bytes from, int limit);
    }
}
