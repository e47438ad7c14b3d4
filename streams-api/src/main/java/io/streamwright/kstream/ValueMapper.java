package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Maps a value to a new value, or to several.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <V> the value type
 * @param <VR> the result type
 */
@FunctionalInterface
public interface ValueMapper<V extends @Nullable Object, VR extends @Nullable Object> {

    /** Returns the mapped value. */
    VR apply(V value);
}
