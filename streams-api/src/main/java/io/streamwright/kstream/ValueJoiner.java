package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Computes a join result from two values. It may be called again for values that it has already joined, also after an
 * abort.
 *
 * <p>Must be thread-safe: any worker thread may call it.
 *
 * @param <V1> the values of this side
 * @param <V2> the values of the other side
 * @param <VR> the results
 */
@FunctionalInterface
public interface ValueJoiner<V1 extends @Nullable Object, V2 extends @Nullable Object, VR extends @Nullable Object> {

    /**
     * Returns the joined value.
     *
     * @param value1 the left value; null for an unmatched right record
     * @param value2 the right value; null for an unmatched left record
     */
    VR apply(V1 value1, V2 value2);
}
