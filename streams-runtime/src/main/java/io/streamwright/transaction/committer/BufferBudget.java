package io.streamwright.transaction.committer;

import io.streamwright.loop.SpareChunks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that an instance's tasks use for records that are not committed yet. A busy task may use more than an
 * equal share while the others leave room. A buffer is also full when a committer would need long to append it.
 *
 * <p>Thread-safe: the counters and the queue are concurrent, and change once per chunk of records.
 */
final class BufferBudget {
    static final int MAX_CHUNK_BYTES = 64 << 10;

    private static final int LARGEST_TRANSACTIONS = 16;

    /** The multiple of its usual limit up to which one input record may fill a buffer on the heap. */
    private static final int OVERFLOW_FACTOR = 4;

    /** Fewer records never count as slow, so that a few cold appends do not cause commits. */
    private static final int MIN_SLOW_RECORDS = 500;

    final AppendCost appendCost = new AppendCost();
    private final long transactionBytes;
    private final long transactionNanos;
    private final Path overflowDirectory;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger buffers = new AtomicInteger();

    final SpareChunks spareChunks = new SpareChunks(MAX_CHUNK_BYTES);

    // Volatile: raised by a thread that adds a worker.
    private volatile long maxBytes;

    /**
     * Creates the budget of one lane.
     *
     * @param appendTime how long the records of one buffer may take a committer
     */
    BufferBudget(long maxBytes, Duration appendTime, Path overflowDirectory) {
        this.maxBytes = maxBytes;
        this.transactionBytes = maxBytes / LARGEST_TRANSACTIONS;
        this.transactionNanos = appendTime.toNanos();
        this.overflowDirectory = overflowDirectory;
    }

    /** Sets the limit of all buffers together. That of each one stays. */
    void resize(long totalBytes) {
        maxBytes = totalBytes;
    }

    /** Adds to the heap usage of a buffer that has used {@code ownBytes} so far. */
    void grow(long ownBytes, int bytes) {
        if (ownBytes == 0) {
            buffers.incrementAndGet();
        }
        usedBytes.addAndGet(bytes);
    }

    void release(long ownBytes) {
        if (ownBytes > 0) {
            buffers.decrementAndGet();
            usedBytes.addAndGet(-ownBytes);
        }
    }

    long usedBytes() {
        return usedBytes.get();
    }

    /** Returns whether a transaction with a buffer of this size should commit. */
    boolean isFull(long ownBytes) {
        return ownBytes >= transactionBytes || exceedsShare(ownBytes, maxBytes);
    }

    boolean takesTooLong(int records) {
        return records >= MIN_SLOW_RECORDS && appendCost.nanosOf(records) >= transactionNanos;
    }

    /** Returns whether a buffer that had to grow beyond its limit, within one input record, must continue on disk. */
    boolean mustOverflow(long ownBytes) {
        return ownBytes >= OVERFLOW_FACTOR * transactionBytes || exceedsShare(ownBytes, 2 * maxBytes);
    }

    private boolean exceedsShare(long ownBytes, long limitBytes) {
        return usedBytes.get() >= limitBytes && ownBytes * buffers.get() >= limitBytes;
    }

    Path overflowDirectory() {
        return overflowDirectory;
    }
}
