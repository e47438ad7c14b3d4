package io.streamwright.transaction;

import io.streamwright.errors.TransactionApi;

/** The step of a transaction at which an error occurred. */
enum LogCall {
    /** Initializing the transactional producer and fetching the committed offsets. */
    OPEN(TransactionApi.TRANSACTION, true),
    /** Restoring the stores from their changelogs. */
    RESTORE(TransactionApi.TRANSACTION, true),
    /** Beginning a transaction on the log: nothing is in it yet. */
    BEGIN(TransactionApi.TRANSACTION, true),
    /** Writing a record. After a failure the transaction must abort. */
    APPEND(TransactionApi.PRODUCER, false),
    /** Adding consumed offsets. After a failure the transaction must abort. */
    ADD_OFFSETS(TransactionApi.TRANSACTION, false),
    /** Not a log call: user code threw an exception that is classified as a transaction error. */
    PROCESS(TransactionApi.PRODUCER, false),
    /** Not a log call: opening or writing a transactional sink. The task reads the sink's position again. */
    SINK(TransactionApi.PRODUCER, false),

    /**
     * Committing a transaction. After a failure the outcome is unknown until the call is retried or the producer is
     * reinitialized.
     */
    COMMIT(TransactionApi.TRANSACTION, true),
    /** Withdrawing a commit. After a failure its outcome is unknown until the task is reinitialized. */
    ABORT(TransactionApi.TRANSACTION, false);

    private final TransactionApi api;
    private final boolean repeatable;

    LogCall(TransactionApi api, boolean repeatable) {
        this.api = api;
        this.repeatable = repeatable;
    }

    /**
     * Returns whether errors of this call are classified as errors of the producer API or of the transaction API
     * (KIP-1050).
     */
    TransactionApi api() {
        return api;
    }

    /** Returns whether the call can be retried by itself, without redoing the transaction. */
    boolean isRepeatable() {
        return repeatable;
    }
}
