package io.streamwright.loop;

import com.google.common.math.LongMath;
import io.streamwright.bytes.ProcessMemory;
import java.math.RoundingMode;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Divides the memory of a container, or of the machine, among the heap, the JVM itself and RocksDB. {@link HeapShare} divides the heap.
 *
 * @param totalBytes empty if the JVM cannot tell
 */
public record MemoryBudget(OptionalLong totalBytes, long heapBytes) {
    /** Classes, compiled code, the compilers' work, threads and direct buffers. */
    private static final long JVM_BYTES = 176L << 20;

    private static final long MIN_CACHE_BYTES = 16L << 20;
    private static final long USUAL_CACHE_BYTES = 128L << 20;

    /** Batches that are being written, flushes, compactions and the allocator's free lists come on top of the cache. */
    private static final int NATIVE_BYTES_PER_CACHE_BYTE = 3;

    /** Keeps a margin as large as the cache, since those uses come in bursts. */
    private static final int AVAILABLE_BYTES_PER_CACHE_BYTE = NATIVE_BYTES_PER_CACHE_BYTE + 1;

    /** Beyond its usual size, the cache leaves room for the kernel's cache of the compressed files. */
    private static final int SPARE_BYTES_PER_CACHE_BYTE = 6;

    public static final MemoryBudget PROCESS =
            new MemoryBudget(ProcessMemory.TOTAL_BYTES, Runtime.getRuntime().maxMemory());

    /** Returns the size of the stores' block cache, which covers data blocks, indexes, filters and write buffers. */
    public long rocksDbCacheBytes() {
        if (totalBytes.isEmpty()) {
            return USUAL_CACHE_BYTES;
        }
        long spareBytes = totalBytes.getAsLong() - heapBytes;
        // Other processes may share the machine, so the heap, which the user has sized for this one, also limits the
        // cache.
        long wantedBytes =
                Math.max(USUAL_CACHE_BYTES, Math.min(spareBytes / SPARE_BYTES_PER_CACHE_BYTE, heapBytes / 2));
        return Math.clamp((spareBytes - JVM_BYTES) / AVAILABLE_BYTES_PER_CACHE_BYTE, MIN_CACHE_BYTES, wantedBytes);
    }

    /** Returns the memory beside the heap that neither the JVM nor RocksDB needs. */
    public long unclaimedBytes() {
        return Math.max(
                0,
                totalBytes.orElse(Long.MAX_VALUE)
                        - heapBytes
                        - JVM_BYTES
                        - NATIVE_BYTES_PER_CACHE_BYTE * rocksDbCacheBytes());
    }

    /** Returns how much all tasks together may pass to RocksDB at once. */
    public long writeBatchBytes() {
        return rocksDbCacheBytes() / 2;
    }

    /** Reduces a size in native memory as far as the cache had to be reduced. */
    public long fitted(long usualBytes) {
        return usualBytes * Math.min(USUAL_CACHE_BYTES, rocksDbCacheBytes()) / USUAL_CACHE_BYTES;
    }

    /** Returns a warning if a full heap leaves too little for the rest. */
    public Optional<String> shortage(boolean usesRocksDb) {
        long rocksDbBytes = usesRocksDb ? NATIVE_BYTES_PER_CACHE_BYTE * MIN_CACHE_BYTES : 0;
        long missingBytes = JVM_BYTES + rocksDbBytes - (totalBytes.orElse(Long.MAX_VALUE) - heapBytes);
        if (missingBytes <= 0) {
            return Optional.empty();
        }
        return Optional.of("this process may be killed for lack of memory: it has " + (totalBytes.orElseThrow() >> 20)
                + " MiB, but the heap may grow to " + (heapBytes >> 20) + " MiB, and beside it the JVM needs about "
                + (JVM_BYTES >> 20) + " MiB"
                + (usesRocksDb ? " and RocksDB at least " + (rocksDbBytes >> 20) + " MiB" : "")
                + ". Raise the container's limit, or lower the heap, by "
                + LongMath.divide(missingBytes, 1 << 20, RoundingMode.UP) + " MiB");
    }
}
