package io.streamwright.log.embedded.protocol;

/**
 * Identifies a transaction by the producer id and epoch of its data.
 *
 * <p>Every commit or abort bumps the epoch (KIP-890), so keys are unique and a marker is matched to its transaction by
 * equality.
 */
public record TransactionKey(long producerId, long dataEpoch) {
    public TransactionKey {
        if (producerId < 0 || dataEpoch < 0) {
            throw new IllegalArgumentException(
                    "negative transaction: producerId=" + producerId + " dataEpoch=" + dataEpoch);
        }
    }

    /** Returns the lowest epoch that may write once this transaction has ended. */
    public long nextEpoch() {
        return dataEpoch + 1;
    }
}
