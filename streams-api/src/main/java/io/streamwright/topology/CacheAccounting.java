package io.streamwright.topology;

/** A processor context that counts cached table updates, so that its task can flush them before they become too many. */
public interface CacheAccounting {
    /**
     * Tells the task that the processor has cached one more table update, to be forwarded by its next {@code
     * emitPending()}. If too many accumulate, the task flushes the caches without waiting for the commit.
     */
    void countCachedUpdate();

    /**
     * Adds to the estimated size of the store writes that the processor has put off, which count toward the limit on
     * uncommitted state. It subtracts them when it writes them.
     */
    default void addDeferredBytes(long bytes) {}

    /** Returns an empty cache for the updates of the processor's table. */
    <K, V> UpdateCache<K, V> createUpdateCache();

    /** Returns an empty map for the updates that a table without a cache must hold back. */
    <K, V> UpdateMap<K, V> createUpdateMap();
}
