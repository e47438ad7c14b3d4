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

    /** Starts an activity, after any drain in progress. Returns false if the gate is closed. */
    boolean enter() {
        permits.acquireUninterruptibly();
        if (closed) {
            permits.release();
            return false;
        }
        return true;
    }

    /** Ends an activity, on any thread. */
    void leave() {
        permits.release();
    }

    /** Closes the gate if all activities end within the timeout, and returns whether they did. */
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
