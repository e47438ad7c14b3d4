package io.streamwright.log.embedded.protocol;

/**
 * Tells a partition or consumer group that a transaction was committed or aborted.
 *
 * <p>It identifies the exact transaction rather than just a higher producer epoch, so a delayed marker cannot end a
 * later transaction.
 *
 * @param coordinatorEpoch the sending coordinator's epoch; recipients reject the marker if they have seen a higher one
 */
public record EndMarker(TransactionKey transaction, TransactionEnd end, int coordinatorEpoch) {
    public EndMarker {
        if (coordinatorEpoch < 0) {
            throw new IllegalArgumentException(
                    "negative coordinator epoch " + coordinatorEpoch + " for " + transaction);
        }
    }

    public boolean isCommit() {
        return end == TransactionEnd.COMMIT;
    }
}
