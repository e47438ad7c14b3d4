package io.streamwright.runtime.standby;

import io.streamwright.errors.LockException;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.disk.TaskDirectories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the changelog positions of standby tasks and of unassigned state on disk.
 *
 * <p>Thread-safe: updated by the standby thread and read by the membership thread.
 */
public final class LocalState {
    private static final Logger LOG = LoggerFactory.getLogger(LocalState.class);

    private final Path directory;
    private final TaskDirectories users;
    private final Supplier<Set<TaskId>> logged;
    private final ToLongFunction<TaskId> onDisk;
    private final Map<TaskId, Long> followed = new ConcurrentHashMap<>();
    /**
     * Caches the sum of the changelog offsets of each closed task with state on disk. An entry is valid until its task
     * is opened.
     */
    private final Map<TaskId, Long> stored = new ConcurrentHashMap<>();

    /**
     * Creates a tracker for a state directory.
     *
     * @param logged supplies the tasks that have changelogs
     * @param onDisk opens a task's stores and returns the sum of their changelog positions
     */
    public LocalState(
            Path directory, TaskDirectories users, Supplier<Set<TaskId>> logged, ToLongFunction<TaskId> onDisk) {
        this.directory = directory;
        this.users = users;
        this.logged = logged;
        this.onDisk = onDisk;
    }

    /** Returns whether the task has a changelog. */
    boolean isLogged(TaskId task) {
        return logged.get().contains(task);
    }

    /** Records the sum of a standby task's changelog positions. */
    void reached(TaskId task, long positions) {
        stored.remove(task);
        followed.put(task, positions);
    }

    /** Stops tracking a closed standby task, whose state remains on disk. */
    void ended(TaskId task) {
        followed.remove(task);
    }

    /** Invalidates the cached position of a task whose state was deleted or is about to be opened. */
    public void changed(TaskId task) {
        stored.remove(task);
    }

    /**
     * Returns the sum of the changelog positions of each task with local state. May be slow, because it opens the
     * stores whose positions are not cached.
     *
     * @param present the tasks to skip, because workers own their stores
     */
    public Map<TaskId, Long> positions(Set<TaskId> present) {
        Map<TaskId, Long> positions = new TreeMap<>();
        for (TaskId task : logged.get()) {
            if (present.contains(task)) {
                stored.remove(task);
                continue;
            }
            Long position = followed.get(task);
            long known = position == null ? stored(task) : position;
            if (known > 0) {
                positions.put(task, known);
            }
        }
        return positions;
    }

    private long stored(TaskId task) {
        Long known = stored.get(task);
        if (known != null) {
            return known;
        }
        if (!users.tryBorrow(task)) {
            return 0;
        }
        try {
            return read(task);
        } finally {
            users.giveBack(task);
        }
    }

    private long read(TaskId task) {
        if (!Files.isDirectory(directory.resolve(task.toString()))) {
            return 0;
        }
        try {
            long positions = onDisk.applyAsLong(task);
            stored.put(task, positions);
            return positions;
        } catch (LockException inUse) {
            LOG.debug("state of task {} is in use and not offered: {}", task, inUse.toString());
        } catch (RuntimeException unreadable) {
            LOG.warn("state of task {} in {} cannot be read, so the assignor ignores it", task, directory, unreadable);
        }
        return 0;
    }
}
