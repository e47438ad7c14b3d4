package io.streamwright.dsl.operator.foreignkey;

import org.jspecify.annotations.Nullable;

/**
 * A subscription response, which carries a right row's value to a left row that references it.
 *
 * @param rowHash the hash of the left value that subscribed; null if the left row was deleted
 * @param foreignValue the right row's value; null if there is no such row
 * @param partition the left row's partition; null if unknown, as it is after deserialization
 */
public record SubscriptionResponse<V>(
        @Nullable RowHash rowHash,
        @Nullable V foreignValue,
        @Nullable Integer partition) {
    /** Returns the response that makes its left row subscribe again, and demand an answer. */
    public static <V> SubscriptionResponse<V> renewal() {
        return new SubscriptionResponse<>(RowHash.RENEW, null, null);
    }
}
