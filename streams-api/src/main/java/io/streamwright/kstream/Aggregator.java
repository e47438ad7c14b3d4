package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Adds a record to an aggregate, or subtracts it.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <K> the keys
 * @param <V> the values
 * @param <VAgg> the aggregates
 * @see CombinableAggregator
 */
@FunctionalInterface
public interface Aggregator<K extends @Nullable Object, V extends @Nullable Object, VAgg extends @Nullable Object> {

    /** Returns the updated aggregate, or null to delete the key from the table. */
    VAgg apply(K key, V value, VAgg aggregate);
}
