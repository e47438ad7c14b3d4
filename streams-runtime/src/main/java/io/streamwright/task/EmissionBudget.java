package io.streamwright.task;

import java.util.function.LongSupplier;

/**
 * Limits how many results, such as closed windows, operators emit for one input record or commit. The rest is emitted
 * in later transactions.
 *
 * <p>Confined to the task's thread.
 */
final class EmissionBudget {
    private static final int MAX_RESULTS = 10_000;
    private static final long MAX_DURATION_MS = 1_000;

    private final long maxDurationMs;
    private final LongSupplier clockMs;
    private final TransactionSize size;
    private final TransactionLimits limits;

    private int results;
    private long startMs;

    EmissionBudget(long transactionTimeoutMs, LongSupplier clockMs, TransactionSize size, TransactionLimits limits) {
        this.maxDurationMs = Math.min(MAX_DURATION_MS, transactionTimeoutMs / 10);
        this.clockMs = clockMs;
        this.size = size;
        this.limits = limits;
    }

    void renew() {
        results = 0;
    }

    /**
     * Returns whether an operator may emit one more result for the current input record or commit, and counts it if so.
     * The first result is always allowed.
     */
    boolean takeResult() {
        if (results == 0) {
            startMs = clockMs.getAsLong();
        } else if (results >= MAX_RESULTS
                || limits.pausesEmission(results)
                || clockMs.getAsLong() - startMs > maxDurationMs) {
            return false;
        }
        results++;
        size.taken();
        return true;
    }
}
