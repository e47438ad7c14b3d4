package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Performs a side effect for each record. The effect is not rolled back when a transaction aborts, and is repeated when
 * the record is reprocessed.
 *
 * <p>Must be thread-safe: any worker thread may call it.
 *
 * @param <K> the keys
 * @param <V> the values
 */
@FunctionalInterface
public interface ForeachAction<K extends @Nullable Object, V extends @Nullable Object> {

    /** Performs the action on a record. Must not modify the key or value. */
    void apply(K key, V value);
}
