package io.streamwright.log.embedded.shared;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * Counts requests or transactions in progress, so that closing the log can wait for them and refuse new ones.
 * Thread-safe.
 */
final class Gate {
    // Fair, so that new activities queue behind a drain. A drain holds all permits.
    private final Semaphore permits = new Semaphore(Integer.MAX_VALUE, true);

    // Volatile: close() sets it without holding a permit.
    private volatile boolean closed;

    /**
     * Registers a request or transaction as in progress, first waiting for any running {@code drain}. Returns false if
     * new ones are no longer accepted.
     */
    boolean enter() {
        permits.acquireUninterruptibly();
        if (closed) {
            permits.release();
            return false;
        }
        return true;
    }

    /** Registers the end of a request or transaction that {@code enter} accepted. Any thread may call it. */
    void leave() {
        permits.release();
    }

    /**
     * Waits for all requests or transactions in progress to end, then refuses new ones. Returns false, and keeps
     * accepting them, if the timeout expires first.
     */
    boolean drain(Duration timeout) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(permits, Integer.MAX_VALUE, timeout)) {
            return false;
        }
        close();
        permits.release(Integer.MAX_VALUE);
        return true;
    }

    void close() {
        closed = true;
    }
}
