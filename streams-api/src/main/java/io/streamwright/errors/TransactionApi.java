package io.streamwright.errors;

/**
 * The kind of producer call that raised an error: sending a record, or managing the transaction. The same exception can
 * have a different error category for each (KIP-1050).
 */
public enum TransactionApi {
    /** A produce request or its callback. */
    PRODUCER,
    /**
     * A call that manages the transaction: initializing the transactional id, adding partitions or offsets, committing
     * or aborting.
     */
    TRANSACTION
}
