package io.streamwright.transaction;

import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.loop.Jitter;

/**
 * The error handling settings of a task's transactions.
 *
 * @param taskTimeoutMs how long retriable errors may persist without a commit before they count as
 *     application-recoverable
 * @param answerTimeoutMs how long to wait for the response to a commit or abort
 * @param retryBackoffMs the initial backoff, which doubles with each failure up to one second
 * @param jitter randomizes the backoff
 */
public record ErrorRules(
        ErrorClassifier classifier,
        TransactionErrorHandler handler,
        long taskTimeoutMs,
        long answerTimeoutMs,
        long retryBackoffMs,
        Jitter jitter) {
    private static final long LONGEST_BACKOFF_MS = 1_000;
    private static final int MOST_DOUBLINGS = 10;

    public ErrorRules with(TransactionErrorHandler other) {
        return new ErrorRules(classifier, other, taskTimeoutMs, answerTimeoutMs, retryBackoffMs, jitter);
    }

    /** Returns the exponential backoff, with jitter, after this many consecutive failures. */
    public long backoffMs(int failuresInARow) {
        int doublings = Math.max(0, Math.min(MOST_DOUBLINGS, failuresInARow - 1));
        long firstMs = Math.min(LONGEST_BACKOFF_MS, retryBackoffMs);
        return jitter.spread(Math.min(LONGEST_BACKOFF_MS, firstMs << doublings));
    }
}
