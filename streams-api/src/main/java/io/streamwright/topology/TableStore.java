package io.streamwright.topology;

import org.jspecify.annotations.Nullable;

/** Gives table operators access to a store's serialized rows. Window and session stores have {@code Windowed} keys. */
public interface TableStore<K, V> {
    /** Returns the current row of a key, which may not {@linkplain StoredRow#exists exist}. */
    StoredRow<K, V> row(K key);

    /**
     * Writes a row and returns it.
     *
     * @param value null deletes the row
     * @param previous the result of {@link #row} for this key, if the caller has it; saves serializing the key again
     */
    StoredRow<K, V> write(K key, @Nullable V value, long timestamp, @Nullable StoredRow<K, V> previous);
}
