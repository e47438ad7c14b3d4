package io.streamwright.topology;

/**
 * A write to a table's store that did not come from the table's operator.
 *
 * @param key the writer's object, which it may change later
 * @param timestamp the time that the writer gave the row; negative if it gave none
 */
public record RowChange<K, V>(K key, StoredRow<K, V> before, StoredRow<K, V> after, long timestamp) {}
