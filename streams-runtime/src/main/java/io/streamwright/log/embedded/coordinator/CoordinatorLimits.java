package io.streamwright.log.embedded.coordinator;

import java.time.Duration;

/**
 * Limits of the coordinator.
 *
 * @param maxTransactionTimeoutMs the longest transaction timeout that a client may request
 * @param idExpiryMs the idle time after which a transactional id without a transaction expires
 */
public record CoordinatorLimits(long maxTransactionTimeoutMs, long idExpiryMs) {
    /** Kafka's defaults: 15 minutes and 7 days. */
    public static final CoordinatorLimits DEFAULT = new CoordinatorLimits(
            Duration.ofMinutes(15).toMillis(), Duration.ofDays(7).toMillis());

    public CoordinatorLimits {
        if (maxTransactionTimeoutMs < 1 || idExpiryMs < 1) {
            throw new IllegalArgumentException("limits must be positive: maxTransactionTimeoutMs="
                    + maxTransactionTimeoutMs + " idExpiryMs=" + idExpiryMs);
        }
    }
}
