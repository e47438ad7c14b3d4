package io.streamwright.runtime;

import java.util.List;

/**
 * Starts the commits of a worker's tasks when they are due by time.
 *
 * <p>Owner: the worker. Times are milliseconds of a monotonic clock.
 */
interface CommitSchedule {
    /** How often a task of a worker that has caught up may commit within one commit interval. */
    int EARLY_COMMITS_PER_INTERVAL = 5;

    /**
     * The size of uncommitted store writes below which a lagging worker uses its lowest commit rate. Beyond this size,
     * a longer transaction loses more time to cache misses than it saves by committing less often.
     */
    long SMALL_TRANSACTION_BYTES = 2L << 20;

    /** Starts the commits that are due, and returns whether there was one. */
    boolean commitDue(List<ScheduledTask> tasks);

    /** Returns when {@link #commitDue} must be called again, unless a task changes or the worker is woken before. */
    long nextDueMs();

    /** Called when the worker ends. */
    default void close() {}
}
