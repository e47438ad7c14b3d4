package io.streamwright.log.embedded.execution;

import io.streamwright.bytes.HeapShare;
import io.streamwright.log.embedded.coordinator.CoordinatorLimits;

/**
 * Limits of an embedded log.
 *
 * @param tailCacheBytes the size of the cache of recent batches
 * @param inFlightBytes the size of queued requests beyond which senders block
 * @param producerExpiryMs how long a partition keeps the state of an idle producer
 */
public record LogLimits(CoordinatorLimits coordinator, long tailCacheBytes, int inFlightBytes, long producerExpiryMs) {
    /** Defaults for an application with a few hundred megabytes of memory. */
    public static final LogLimits DEFAULT =
            new LogLimits(CoordinatorLimits.DEFAULT, HeapShare.EMBEDDED_LOG_TAIL.bytes(), 16 << 20, 86_400_000L);

    public LogLimits {
        if (tailCacheBytes < 0 || inFlightBytes < LogRequest.SMALL_BYTES || producerExpiryMs < 1) {
            throw new IllegalArgumentException("limits of a log: tailCacheBytes=" + tailCacheBytes + " inFlightBytes="
                    + inFlightBytes + " producerExpiryMs=" + producerExpiryMs);
        }
    }
}
