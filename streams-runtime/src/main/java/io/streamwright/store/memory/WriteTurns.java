package io.streamwright.store.memory;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * Bounds the bytes that background threads write at once, since RocksDB copies each batch twice before a flush can free it.
 *
 * <p>A batch waits for its turn only for a while, so that a task whose disk is full or slow stops no other. Thread-safe.
 */
final class WriteTurns {
    private final int maxBytes;
    private final Duration maxWait;
    private final Semaphore freeBytes;

    WriteTurns(long maxBytes, Duration maxWait) {
        this.maxBytes = Ints.saturatedCast(maxBytes);
        this.maxWait = maxWait;
        this.freeBytes = new Semaphore(this.maxBytes);
    }

    void run(long batchBytes, Runnable write) {
        int bytes = (int) Math.min(batchBytes, maxBytes);
        boolean hasTurn = Uninterruptibles.tryAcquireUninterruptibly(freeBytes, bytes, maxWait);
        try {
            write.run();
        } finally {
            if (hasTurn) {
                freeBytes.release(bytes);
            }
        }
    }
}
