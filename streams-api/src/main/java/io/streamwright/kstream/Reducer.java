package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Combines two values into one of the same type.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <V> the values
 * @see CombinableReducer
 */
@FunctionalInterface
public interface Reducer<V extends @Nullable Object> {

    /**
     * Combines the current aggregate with a new value.
     *
     * @param value1 the current aggregate
     * @param value2 the record's value
     * @return the new aggregate, or null to delete the key from the table
     */
    V apply(V value1, V value2);
}
