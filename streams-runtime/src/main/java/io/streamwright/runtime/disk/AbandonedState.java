package io.streamwright.runtime.disk;

import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Loops;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the local state of tasks that have been unassigned for the cleanup delay. A task that returns sooner reuses
 * its state.
 *
 * <p>The delay starts when this process sees the task unassigned. File times are ignored, because state from an earlier
 * run stays useful until the first assignment.
 *
 * <p>Thread-safe. The lock is held while a task's state is deleted, so a returning task waits for the deletion.
 */
public final class AbandonedState implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedState.class);

    private static final Duration LOOK_AT_MOST_EVERY = Duration.ofMillis(100);
    private static final Duration LOOK_AT_LEAST_EVERY = Duration.ofMinutes(1);

    private final StateDirectory directory;
    private final TaskDirectories users;
    private final Duration delay;
    private final Clock clock;
    private final Consumer<TaskId> onDeleted;

    /** When each task was first seen unassigned. */
    private final Map<TaskId, Long> awaySinceNanos = new HashMap<>();

    private @Nullable Set<TaskId> here;

    // Volatile: set without the lock, which a deletion holds.
    private volatile boolean isClosed;

    /** Creates a cleaner, which deletes nothing until both {@link #start} and {@link #tasksHere} are called. */
    public AbandonedState(
            StateDirectory directory, TaskDirectories users, Duration delay, Clock clock, Consumer<TaskId> onDeleted) {
        this.directory = directory;
        this.users = users;
        this.delay = delay;
        this.clock = clock;
        this.onDeleted = onDeleted;
    }

    /** Sets the assigned active and standby tasks. Must be called before they are opened. */
    public synchronized void tasksHere(Set<TaskId> tasks) {
        here = Set.copyOf(tasks);
        awaySinceNanos.keySet().removeAll(tasks);
    }

    /** Starts the periodic cleanup. */
    public void start(Loops loops) {
        long everyMs = Math.clamp(delay.toMillis() / 2, LOOK_AT_MOST_EVERY.toMillis(), LOOK_AT_LEAST_EVERY.toMillis());
        loops.repeat("cleaner", everyMs, clock, this::look);
    }

    /**
     * Deletes the directories of tasks that have been unassigned for the cleanup delay. A failure only costs disk
     * space, so it is logged and retried later.
     */
    void look() {
        try {
            for (TaskId task : directory.tasks()) {
                look(task);
            }
        } catch (RuntimeException e) {
            LOG.warn("state of tasks that have left stays for now: {}", Causes.message(e), e);
        }
    }

    private synchronized void look(TaskId task) {
        if (here == null || here.contains(task) || isClosed) {
            return;
        }
        long nowNanos = clock.nanoTime();
        Long since = awaySinceNanos.putIfAbsent(task, nowNanos);
        long awayNanos = since == null ? 0 : nowNanos - since;
        if (awayNanos < delay.toNanos()) {
            return;
        }
        if (deleteUnlessInUse(task)) {
            LOG.info(
                    "state of task {} in {} is deleted, the task has been away for {} ms",
                    task,
                    directory.path(),
                    TimeUnit.NANOSECONDS.toMillis(awayNanos));
            onDeleted.accept(task);
        }
        awaySinceNanos.remove(task); // restarts the delay if the task is still closing
    }

    private boolean deleteUnlessInUse(TaskId task) {
        if (!users.tryBorrow(task)) {
            return false;
        }
        try {
            return directory.delete(task);
        } finally {
            users.giveBack(task);
        }
    }

    /** Waits for any deletion in progress, and allows no further one. */
    @Override
    public void close() {
        isClosed = true;
        synchronized (this) {
            here = null;
        }
    }
}
