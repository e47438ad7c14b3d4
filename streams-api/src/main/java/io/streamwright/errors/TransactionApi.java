package io.streamwright.errors;

/** Which side of a transaction raised an error; for one exception the category depends on it (KIP-1050). */
public enum TransactionApi {
    /** A produce request or its callback. */
    PRODUCER,
    /** The transaction itself: opening an id, adding partitions or offsets, committing, aborting. */
    TRANSACTION
}
