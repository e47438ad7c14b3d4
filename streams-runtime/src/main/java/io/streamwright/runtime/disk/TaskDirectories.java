package io.streamwright.runtime.disk;

import io.streamwright.processor.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides which part of an instance may use a task's directory, so that its lock file only ever excludes other
 * instances.
 *
 * <p>A directory has at most one user. The workers have priority: they <em>reserve</em> it from the task's assignment
 * until it has closed, even if it is revoked before a worker gets to open it. The standby thread, the cleaner and the
 * rebalance <em>borrow</em> it, and do without it if they cannot. Nobody blocks.
 *
 * <p>Thread-safe.
 */
public final class TaskDirectories {
    private final Set<TaskId> reserved = new HashSet<>();
    private final Set<TaskId> borrowed = new HashSet<>();
    private final Map<TaskId, Runnable> waiting = new HashMap<>();

    /**
     * Reserves a directory for the workers until {@link #release}.
     *
     * @param whenFree called once the directory is not borrowed, on this thread or on the one that gives it back
     */
    public void reserve(TaskId task, Runnable whenFree) {
        synchronized (this) {
            if (!reserved.add(task)) {
                throw new IllegalStateException("the directory of task " + task + " is already reserved");
            }
            if (borrowed.contains(task)) {
                waiting.put(task, whenFree);
                return;
            }
        }
        whenFree.run();
    }

    /** Ends a reservation, after the task has closed. */
    public synchronized void release(TaskId task) {
        if (waiting.containsKey(task) || !reserved.remove(task)) {
            throw new IllegalStateException("the workers do not have the directory of task " + task);
        }
    }

    /** Returns whether the caller may use a directory. If so, it must call {@link #giveBack} afterwards. */
    public synchronized boolean tryBorrow(TaskId task) {
        return !reserved.contains(task) && borrowed.add(task);
    }

    public void giveBack(TaskId task) {
        Runnable next;
        synchronized (this) {
            if (!borrowed.remove(task)) {
                throw new IllegalStateException("the directory of task " + task + " is not borrowed");
            }
            next = waiting.remove(task);
        }
        if (next != null) {
            next.run();
        }
    }
}
