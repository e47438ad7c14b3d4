package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.TransactionEnd;

/**
 * The outcome of a transactional id's last ended transaction, kept for a client that retries after a lost response.
 *
 * @param dataEpoch the producer epoch of the transaction's data
 */
public record EndedTransaction(long dataEpoch, TransactionEnd end, Cause cause) {

    /** Who ended a transaction. Stored by name. */
    public enum Cause {
        /**
         * The transaction's own producer ended it: by a commit or abort, or by reinitializing with its current producer
         * id and epoch.
         */
        OWNER,
        /** The coordinator aborted the transaction at its timeout. The producer is not fenced and may continue. */
        TIMEOUT,
        /** Another producer initialized the same transactional id, which aborted the transaction. */
        TAKEOVER
    }
}
