package io.streamwright.store.rocksdb;

import com.google.common.primitives.Ints;
import io.streamwright.loop.MemoryBudget;
import java.util.concurrent.Semaphore;
import org.rocksdb.Cache;
import org.rocksdb.WriteBufferManager;

/**
 * Keeps the write buffers of all databases in a process within their part of the block cache, for any number of stores.
 * {@link UnflushedRows} chooses which of them to flush.
 *
 * <p>Thread-safe.
 */
final class WriteBuffers {
    private static final long USUAL_BYTES = 64L << 20;

    /** The filter and first block of a memtable, which it takes even while it is nearly empty. */
    private static final long IDLE_MEMTABLE_BYTES = 256L << 10;

    private static final int BYTES_PER_IDLE_BYTE = 4;

    /** Together with the idle memtables, this is the seven eighths at which the manager flushes each database that is written. */
    private static final double MAX_UNFLUSHED_PART = 0.625;

    private final Cache cache;
    private final long cacheBytes;
    private final long maxBytes;
    private final WriteBufferManager manager;
    private final Semaphore fastMemtables;

    WriteBuffers(Cache cache, MemoryBudget budget) {
        this.cache = cache;
        this.cacheBytes = budget.rocksDbCacheBytes();
        this.maxBytes = Math.max(budget.fitted(USUAL_BYTES), cacheBytes / 4);
        this.manager = new WriteBufferManager(maxBytes, cache, false);
        this.fastMemtables = new Semaphore(Ints.saturatedCast(maxBytes / BYTES_PER_IDLE_BYTE / IDLE_MEMTABLE_BYTES));
    }

    WriteBufferManager manager() {
        return manager;
    }

    /** Returns whether one more store may have memtables with a filter and large blocks. */
    boolean reserveFastMemtable() {
        return fastMemtables.tryAcquire();
    }

    void releaseFastMemtables(int count) {
        fastMemtables.release(count);
    }

    /** Returns whether flushes are so far behind that a writer must wait for its own. The cache pins little but the buffers. */
    boolean fillTheCache() {
        return cache.getPinnedUsage() > cacheBytes;
    }

    long maxUnflushedBytes() {
        return (long) (MAX_UNFLUSHED_PART * maxBytes);
    }
}
