package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Combines the aggregates of two sessions that are being merged.
 *
 * <p>Must be thread-safe: any worker thread may call it.
 *
 * @param <K> the keys
 * @param <V> the aggregates
 */
@FunctionalInterface
public interface Merger<K extends @Nullable Object, V extends @Nullable Object> {

    /**
     * Returns the aggregate of the merged session.
     *
     * @param aggKey the key of the sessions
     * @param aggOne the aggregate so far: the initializer's value, or the aggregate of the earlier sessions
     * @param aggTwo the aggregate of the later session
     */
    V apply(K aggKey, V aggOne, V aggTwo);
}
