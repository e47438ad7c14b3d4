package io.streamwright.store.committed;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** The committed entries of one store. Any thread may read them. */
public interface CommittedStore {

    /** Returns the value of a key; null if there is none. */
    byte @Nullable [] get(Bytes key);

    /**
     * Returns an iterator over a range.
     *
     * @param range which keys
     * @param forward ascending or descending
     */
    BytesIterator iterate(KeyRange range, boolean forward);

    /** Returns about how many entries there are. */
    long approximateEntries();

    /** Returns whether an open iterator goes on to see the store as of its opening when something is written. */
    boolean hasSnapshotIterators();

    /** Returns the values of several keys, in their order; null for an absent key. */
    default List<byte @Nullable []> getAll(List<Bytes> keys) {
        List<byte @Nullable []> values = new ArrayList<>();
        keys.forEach(key -> values.add(get(key)));
        return values;
    }

    /** Returns whether {@link #prefetch} can save disk reads or cache misses. */
    default boolean benefitsFromPrefetch() {
        return false;
    }

    /** Brings keys that are about to be read into memory. */
    default void prefetch(List<byte[]> keys) {}

    /**
     * Takes the entries as they are now, for another thread to read while the owner goes on.
     *
     * <p>Any thread may call it, but not while the owner writes: who calls makes sure of that. A store that the program brought cannot
     * keep what it holds: there each look-up and each iterator sees what is committed when it is made.
     */
    CommittedSnapshot snapshot();
}
