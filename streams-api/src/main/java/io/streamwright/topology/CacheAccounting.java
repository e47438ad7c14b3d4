package io.streamwright.topology;

/** A processor context that counts cached table updates, so that its task can flush them before they become too many. */
public interface CacheAccounting {
    /**
     * Tells the task that the processor has cached one more table update, to be forwarded by its next {@code
     * emitPending()}. If too many accumulate, the task flushes the caches without waiting for the commit.
     */
    void countCachedUpdate();
}
