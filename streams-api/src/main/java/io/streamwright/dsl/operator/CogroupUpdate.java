package io.streamwright.dsl.operator;

import io.streamwright.topology.StoredRow;
import org.jspecify.annotations.Nullable;

/**
 * An update that a cogroup aggregator passes to the merge node. The enclosing record
 * has the timestamp of the input record.
 */
public record CogroupUpdate<K, V>(
        @Nullable V value, long timestamp, @Nullable StoredRow<K, V> before, StoredRow<K, V> after) {}
