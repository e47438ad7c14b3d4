package io.streamwright.store.committed;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** The committed entries of one store. Any thread may read them. */
public interface CommittedStore {

    /** Returns the value of a key; null if there is none. */
    byte @Nullable [] get(Bytes key);

    /** Returns an iterator over a range, in ascending key order if {@code forward} is true. */
    BytesIterator iterate(KeyRange range, boolean forward);

    /** Like {@link #iterate}, but may leave out rows whose {@linkplain #noteNewest time} is before {@code fromMs}. */
    default BytesIterator iterateSince(long fromMs, KeyRange range, boolean forward) {
        return iterate(range, forward);
    }

    /** Like {@link #iterate}, but may leave out all but some windows of one key, which the range spans. */
    default BytesIterator iterateWindows(KeyWindows windows, KeyRange range, boolean forward) {
        return iterateSince(windows.fromMs(), range, forward);
    }

    /**
     * Notes that the keys have a time, and that none so far is later than {@code newestMs}. Called by the writing thread.
     *
     * @param suffixBytes how far before the end of a key its time starts; a shorter key has none
     */
    default void noteNewest(long newestMs, int suffixBytes) {}

    long approximateEntries();

    /** Returns whether open iterators are unaffected by later writes. */
    boolean hasSnapshotIterators();

    /** Returns the values of several keys, in their order; null for an absent key. If they are large, the list may end early. */
    default List<byte @Nullable []> getAll(List<Bytes> keys) {
        List<byte @Nullable []> values = new ArrayList<>();
        keys.forEach(key -> values.add(get(key)));
        return values;
    }

    /** Returns whether {@link #prefetch} can save disk reads or cache misses. */
    default boolean benefitsFromPrefetch() {
        return false;
    }

    /** Returns how many reads missed the heap cache and went to disk. */
    default long cacheMisses() {
        return 0;
    }

    /** Brings keys that are about to be read into memory. */
    default void prefetch(List<byte[]> keys) {}

    /**
     * Takes a snapshot that another thread can read while the owner continues to write.
     *
     * <p>Any thread may call this method, but must ensure that no write is in progress. A user-supplied store has no
     * real snapshots: each lookup and iterator sees the latest commit.
     */
    CommittedSnapshot snapshot();
}
