package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Computes a join result from the key and two values.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <K1> the keys
 * @param <V1> the values of this side
 * @param <V2> the values of the other side
 * @param <VR> the results
 */
@FunctionalInterface
public interface ValueJoinerWithKey<
        K1 extends @Nullable Object,
        V1 extends @Nullable Object,
        V2 extends @Nullable Object,
        VR extends @Nullable Object> {

    /**
     * Returns the joined value.
     *
     * @param readOnlyKey must not be modified, as that would break partitioning
     * @param value1 the left value; null for an unmatched right record
     * @param value2 the right value; null for an unmatched left record
     */
    VR apply(K1 readOnlyKey, V1 value1, V2 value2);
}
