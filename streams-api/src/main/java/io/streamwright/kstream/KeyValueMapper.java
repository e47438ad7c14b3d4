package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Maps a key and value to a result, such as a new key or one or more key-value pairs.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <K> the key type
 * @param <V> the value type
 * @param <VR> the result type
 */
@FunctionalInterface
public interface KeyValueMapper<K extends @Nullable Object, V extends @Nullable Object, VR extends @Nullable Object> {

    /** Maps one record. Must not modify the key. */
    VR apply(K key, V value);
}
