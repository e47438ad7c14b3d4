package io.streamwright.transaction;

/** A response of the log, on its way to the worker that owns the transaction. */
public interface TransactionEvent {
    /**
     * Passes the response to its transaction, unless the call was abandoned. Must be called on the worker's thread, and
     * throws as {@link TaskTransaction#step} does.
     */
    void deliver(long nowMs);
}
