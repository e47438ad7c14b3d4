package io.streamwright.transaction;

import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.loop.Jitter;

/**
 * The error handling settings of a task's transactions.
 *
 * @param taskTimeoutMs how long retriable errors may persist without a commit before they count as
 *     application-recoverable
 * @param requestTimeoutMs how long to wait for the response to a commit or abort
 * @param retryBackoffMs the initial backoff, which doubles with each failure up to one second
 * @param jitter randomizes the backoff
 */
public record ErrorRules(
        ErrorClassifier classifier,
        TransactionErrorHandler handler,
        long taskTimeoutMs,
        long requestTimeoutMs,
        long retryBackoffMs,
        Jitter jitter,
        ErrorListener listener) {
    private static final long MAX_BACKOFF_MS = 1_000;
    private static final int MAX_DOUBLINGS = 10;

    /** Creates rules without a listener. */
    public ErrorRules(
            ErrorClassifier classifier,
            TransactionErrorHandler handler,
            long taskTimeoutMs,
            long requestTimeoutMs,
            long retryBackoffMs,
            Jitter jitter) {
        this(classifier, handler, taskTimeoutMs, requestTimeoutMs, retryBackoffMs, jitter, ErrorListener.NONE);
    }

    public ErrorRules with(TransactionErrorHandler other) {
        return new ErrorRules(classifier, other, taskTimeoutMs, requestTimeoutMs, retryBackoffMs, jitter, listener);
    }

    /** Returns the exponential backoff, with jitter, after this many consecutive failures. */
    public long backoffMs(int failuresInARow) {
        int doublings = Math.clamp(failuresInARow - 1L, 0, MAX_DOUBLINGS);
        long firstMs = Math.min(MAX_BACKOFF_MS, retryBackoffMs);
        return jitter.spread(Math.min(MAX_BACKOFF_MS, firstMs << doublings));
    }
}
