package io.streamwright.transaction;

import io.streamwright.errors.TransactionApi;

/** The step of a transaction at which an error occurred. */
enum LogCall {
    /** Opening the transactional id and fetching the committed offsets. */
    OPEN(TransactionApi.TRANSACTION, true),
    /** Restoring the stores from their changelogs. */
    RESTORE(TransactionApi.TRANSACTION, true),
    /** Beginning a transaction: nothing is in it yet. */
    BEGIN(TransactionApi.TRANSACTION, true),
    /** Writing a record. After a failure the transaction must abort. */
    APPEND(TransactionApi.PRODUCER, false),
    /** Adding consumed offsets. After a failure the transaction must abort. */
    ADD_OFFSETS(TransactionApi.TRANSACTION, false),
    /** Not a log call: user code threw an exception that is classified as a transaction error. */
    PROCESS(TransactionApi.PRODUCER, false),
    /** Not a log call: the transaction exceeded its timeout. */
    TIME_OUT(TransactionApi.PRODUCER, false),
    /** Committing. After a failure the outcome is unknown until the call is retried or the id is reopened. */
    COMMIT(TransactionApi.TRANSACTION, true),
    /** Aborting. */
    ABORT(TransactionApi.TRANSACTION, true);

    private final TransactionApi api;
    private final boolean repeatable;

    LogCall(TransactionApi api, boolean repeatable) {
        this.api = api;
        this.repeatable = repeatable;
    }

    /** Returns the API under which errors of this call are classified. */
    TransactionApi api() {
        return api;
    }

    /** Returns whether the call can be retried by itself, without redoing the transaction. */
    boolean isRepeatable() {
        return repeatable;
    }
}
