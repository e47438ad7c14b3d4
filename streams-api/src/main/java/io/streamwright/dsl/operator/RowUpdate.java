package io.streamwright.dsl.operator;

import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import org.jspecify.annotations.Nullable;

/**
 * An update that was written to a table's store and has yet to be forwarded.
 *
 * @param value the new value as user code returned it; valid only while the current record is processed
 * @param after the row that was written
 * @param before the row that it replaced; null if {@link TableUpdates#usesOldValue} did not ask for it
 * @param timestamp the row's time
 */
public record RowUpdate<K, V>(
        @Nullable V value, StoredRow<K, V> after, @Nullable StoredRow<K, V> before, long timestamp) {
    /**
     * Writes {@code value} to a table's store, or deletes the key if it is null, and returns the update to forward.
     *
     * @param before the key's current row, or null if the caller has not read it
     */
    public static <K, V> RowUpdate<K, V> write(
            TableStore<K, V> store, K key, @Nullable V value, long timestamp, @Nullable StoredRow<K, V> before) {
        return new RowUpdate<>(value, store.write(key, value, timestamp, before), before, timestamp);
    }
}
