package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Maps a value to a new value, or to several, with read-only access to the key.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <K> the key type
 * @param <V> the value type
 * @param <VR> the result type
 */
@FunctionalInterface
public interface ValueMapperWithKey<
        K extends @Nullable Object, V extends @Nullable Object, VR extends @Nullable Object> {

    /**
     * Returns the mapped value.
     *
     * @param readOnlyKey must not be modified, as that would break partitioning
     */
    VR apply(K readOnlyKey, V value);
}
