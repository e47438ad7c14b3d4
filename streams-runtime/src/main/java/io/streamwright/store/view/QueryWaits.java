package io.streamwright.store.view;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets queries wait for a task's {@link PendingWrites}, and asks the task to commit those early.
 *
 * <p>A wait is bounded, because the log may be down, or the task's code may itself be waiting for the query. After a wait in vain, no
 * query waits until the task has decided that transaction. If the next wait is in vain too, none waits for {@link #PAUSE_MS}.
 *
 * <p>Thread-safe.
 */
final class QueryWaits {
    static final long PAUSE_MS = 30_000;

    private final Clock clock;
    private final Duration maxWait;
    private final Runnable wakeTask;

    // Guarded by the monitor, all three.
    private final Set<PendingWrites> requested = new HashSet<>();
    /** The writes for which queries have waited in vain, since the last wait that succeeded. */
    private @Nullable PendingWrites overdue;

    private long pausedUntilMs = Long.MIN_VALUE;

    // Volatile: lets the task ask in each turn without the monitor.
    private volatile boolean hasRequests;

    /**
     * Creates the waits of one task.
     *
     * @param wakeTask makes the task call {@link #takeCommitRequest} soon. Called once between two such calls; must not block
     */
    QueryWaits(Clock clock, Duration maxWait, Runnable wakeTask) {
        this.clock = clock;
        this.maxWait = maxWait;
        this.wakeTask = wakeTask;
    }

    /** Waits for a bounded time, and returns whether the writes are decided. */
    boolean await(PendingWrites writes) {
        if (!writes.isDecided() && request(writes)) {
            try {
                waited(writes, writes.awaitDecision(maxWait));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return writes.isDecided();
    }

    /** Asks for the commit, and returns whether the query should wait for it. */
    private synchronized boolean request(PendingWrites writes) {
        if (clock.monotonicMs() < pausedUntilMs || isStalled()) {
            return false;
        }
        requested.removeIf(PendingWrites::isDecided);
        requested.add(writes);
        if (!hasRequests) {
            hasRequests = true;
            wakeTask.run();
        }
        return true;
    }

    private boolean isStalled() {
        return overdue != null && !overdue.isDecided();
    }

    private synchronized void waited(PendingWrites writes, boolean isDecided) {
        if (isDecided) {
            overdue = null;
        } else if (!isStalled()) {
            pausedUntilMs = overdue == null ? pausedUntilMs : clock.monotonicMs() + PAUSE_MS;
            overdue = writes;
        }
    }

    /** Returns whether a query has asked for the commit of the open transaction since the last call. For the task's thread. */
    boolean takeCommitRequest() {
        if (!hasRequests) {
            return false;
        }
        synchronized (this) {
            boolean isForOpen = requested.stream().anyMatch(PendingWrites::isOpen);
            requested.clear();
            hasRequests = false;
            return isForOpen;
        }
    }
}
