package io.streamwright.store.rocksdb;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The part of the machine that the RocksDB databases of all stores in a process share.
 *
 * @param cacheBytes the size of the block cache, which covers data blocks, indexes, filters and write buffers
 * @param backgroundJobs the threads, of which RocksDB gives a quarter, or at least one, to flushes and the rest to compactions
 */
public record RocksDbBudget(long cacheBytes, int backgroundJobs) {
    private static final long MIN_CACHE_BYTES = 128L << 20;
    private static final long MIN_WRITE_BUFFER_BYTES = 64L << 20;

    /** The rest of the memory beside the heap is for the JVM itself, and for the kernel's cache of the compressed files. */
    private static final int SPARE_BYTES_PER_CACHE_BYTE = 6;

    /** Returns the budget of this process. In a container, the JVM reports the container's limits. */
    public static RocksDbBudget ofProcess() {
        Runtime jvm = Runtime.getRuntime();
        boolean knowsMemory = ModuleLayer.boot().findModule("jdk.management").isPresent(); // jlink can leave it out
        long memoryBytes = knowsMemory
                ? ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize()
                : 0;
        return of(jvm.availableProcessors(), memoryBytes, jvm.maxMemory());
    }

    /** Other processes may share the machine, so the heap, which the user has sized for this one, also limits the cache. */
    static RocksDbBudget of(int processors, long memoryBytes, long heapBytes) {
        long cacheBytes = Math.min((memoryBytes - heapBytes) / SPARE_BYTES_PER_CACHE_BYTE, heapBytes / 2);
        return new RocksDbBudget(Math.max(MIN_CACHE_BYTES, cacheBytes), processors + 1);
    }

    /** Returns the part of the cache for write buffers. Above it, each database that is written flushes. */
    long writeBufferBytes() {
        return Math.max(MIN_WRITE_BUFFER_BYTES, cacheBytes / 4);
    }
}
