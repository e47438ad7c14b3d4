package io.streamwright.store.query;

import io.streamwright.state.VersionedRecordIterator;

/** A versioned store that can list the versions of a key. */
public interface VersionHistory<K, V> {

    /**
     * Returns a snapshot of the versions of a key that are valid at any time in a range.
     *
     * @param fromMs inclusive start, in ms since the epoch
     * @param toMs inclusive end
     * @param ascending true for oldest first
     */
    VersionedRecordIterator<V> versions(K key, long fromMs, long toMs, boolean ascending);
}
