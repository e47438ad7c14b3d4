package io.streamwright.transaction.committer;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that an instance's tasks use for records that are not committed yet. A busy task may use more than an
 * equal share while the others leave room.
 *
 * <p>Thread-safe: the counters are atomics, which change once per chunk of records.
 */
final class BufferBudget {
    private static final int LARGEST_TRANSACTIONS = 8;

    private final long maxBytes;
    private final Path overflowDirectory;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger buffers = new AtomicInteger();

    BufferBudget(long maxBytes, Path overflowDirectory) {
        this.maxBytes = maxBytes;
        this.overflowDirectory = overflowDirectory;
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
        return exceeds(ownBytes, maxBytes);
    }

    /** Returns whether a buffer that had to grow beyond its limit, within one input record, must continue on disk. */
    boolean mustOverflow(long ownBytes) {
        return exceeds(ownBytes, 2 * maxBytes);
    }

    private boolean exceeds(long ownBytes, long limitBytes) {
        return ownBytes >= limitBytes / LARGEST_TRANSACTIONS
                || (usedBytes.get() >= limitBytes && ownBytes * buffers.get() >= limitBytes);
    }

    Path overflowDirectory() {
        return overflowDirectory;
    }
}
