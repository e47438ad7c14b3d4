package io.streamwright.store.snapshot;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs transfers in the order of their arrival, a few at a time. Each store has at most one in the queue. Thread-safe. */
final class Transfers {
    private final Executor threads;
    private final int maxRunning;

    // Both guarded by this object's monitor.
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    Transfers(Executor threads, int maxRunning) {
        this.threads = threads;
        this.maxRunning = maxRunning;
    }

    /** Queues a transfer, which must handle its own failures. */
    void add(Runnable transfer) {
        synchronized (this) {
            waiting.add(transfer);
            if (running == maxRunning) {
                return;
            }
            running++;
        }
        threads.execute(() -> {
            for (Runnable next = next(); next != null; next = next()) {
                next.run();
            }
        });
    }

    /** Forgets a transfer, unless it has started. */
    synchronized void remove(Runnable transfer) {
        waiting.remove(transfer);
    }

    synchronized boolean isIdle() {
        return running == 0;
    }

    private synchronized @Nullable Runnable next() {
        if (waiting.isEmpty()) {
            running--;
        }
        return waiting.poll();
    }
}
