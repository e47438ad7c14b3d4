package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * A condition on a record's key and value.
 *
 * <p>Must be thread-safe: any worker thread may call it.
 *
 * @param <K> the keys
 * @param <V> the values
 */
@FunctionalInterface
public interface Predicate<K extends @Nullable Object, V extends @Nullable Object> {

    /** Returns whether the record satisfies the condition. */
    boolean test(K key, V value);
}
