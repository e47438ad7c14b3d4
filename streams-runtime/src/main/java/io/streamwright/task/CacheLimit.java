package io.streamwright.task;

/**
 * Limits a task's cached table updates to as many as it can forward in a tenth of the transaction timeout.
 *
 * <p>The operators behind a cache run when it is flushed, and a commit cannot leave part of it for later. Each flush is
 * therefore timed, and a cache that reaches the limit is flushed before the commit.
 *
 * <p>Confined to the task's thread.
 */
final class CacheLimit {
    /**
     * The number of cached table updates that triggers a small first flush, which is timed to learn how long forwarding
     * an update takes.
     */
    private static final long PROBE_UPDATES = 32;

    private final long budgetMs;
    private long maxUpdates;

    CacheLimit(long transactionTimeoutMs, long commitIntervalMs) {
        this.budgetMs = Math.max(1, transactionTimeoutMs / 10);
        restart(commitIntervalMs);
    }

    /**
     * Resets the limit on cached table updates. With a short commit interval it starts low, so that an early flush
     * measures the cost of an update. It starts unlimited for a long interval, by which the user asks for fewer emitted
     * updates, and for 0, which flushes after every record anyway.
     */
    void restart(long commitIntervalMs) {
        boolean probes = commitIntervalMs > 0 && commitIntervalMs <= Task.MAX_INTERVAL_FOR_EARLY_OUTPUT_MS;
        maxUpdates = probes ? PROBE_UPDATES : Long.MAX_VALUE;
    }

    long maxUpdates() {
        return maxUpdates;
    }

    /**
     * Adjusts the limit on cached table updates after a flush forwarded {@code updates} of them in {@code elapsedMs}. A
     * flush within a tenth of the transaction timeout never lowers the limit, since a small flush is mostly overhead.
     */
    void flushed(long updates, long elapsedMs) {
        if (updates > 0) {
            long fitting = Math.max(1, updates * budgetMs / Math.max(1, elapsedMs));
            maxUpdates = elapsedMs > budgetMs ? fitting : Math.max(maxUpdates, fitting);
        }
    }
}
