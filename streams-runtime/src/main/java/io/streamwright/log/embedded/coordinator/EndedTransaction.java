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
        /** Its producer, by a commit or abort, or by reopening the id with its existing identity. */
        OWNER,
        /** The coordinator, after the transaction timeout. The producer keeps the id. */
        TIMEOUT,
        /** A new owner of the transactional id. */
        TAKEOVER
    }
}
