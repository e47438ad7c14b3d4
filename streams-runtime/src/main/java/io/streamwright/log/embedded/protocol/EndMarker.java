package io.streamwright.log.embedded.protocol;

/**
 * Tells a participant a transaction's outcome.
 *
 * <p>It identifies the exact transaction rather than just a higher epoch, so a delayed marker cannot end a later
 * transaction.
 *
 * @param coordinatorEpoch the sender's epoch; participants reject it if they have seen a higher one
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
