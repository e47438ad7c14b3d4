package io.streamwright.store.committed;

import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of one store's committed entries, unaffected by later writes.
 *
 * <p>Owner: the thread that took it. Close its iterators first, then the snapshot, then the storage.
 */
public interface CommittedSnapshot extends AutoCloseable {

    /** Returns the value of a key; null if there is none. */
    byte @Nullable [] get(Bytes key);

    /**
     * Returns an iterator over the snapshot's entries in a range, in ascending key order if {@code forward} is true and
     * descending otherwise.
     */
    BytesIterator iterate(KeyRange range, boolean forward);

    long approximateEntries();

    @Override
    void close();
}
