package io.streamwright.log.embedded.read;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Wakes one waiting reader.
 *
 * <p>Any thread may raise the signal; only its reader waits. No signal is lost, because the flag is set before the
 * unpark and checked after the waiting thread is registered.
 */
final class ReaderSignal {
    private volatile boolean raised;
    private volatile @Nullable Thread waiting;

    void raise() {
        if (!raised) {
            raised = true;
            LockSupport.unpark(waiting);
        }
    }

    /**
     * Resets the signal before the reader checks for records. That check sees all changes that were signalled before
     * this call.
     */
    void clear() {
        raised = false;
    }

    /** Waits until the signal is raised, the time has passed or the thread is interrupted. */
    void await(long timeoutNanos) {
        waiting = Thread.currentThread();
        if (!raised) {
            LockSupport.parkNanos(this, timeoutNanos);
        }
        waiting = null;
    }
}
