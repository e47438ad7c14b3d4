package io.streamwright.store.rocksdb;

import io.streamwright.errors.LockException;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.lock.ProcessLock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.TaskStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusive lock on a task directory. The operating system releases it when the process exits or crashes.
 *
 * <p>Confined to the task's thread.
 */
record DirectoryLock(Path directory, ProcessLock lock) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLock.class);

    /**
     * Locks the directory, creating it if necessary.
     *
     * @throws LockException if it is already locked
     */
    static DirectoryLock take(TaskId taskId, Path directory) {
        try {
            Files.createDirectories(directory);
            ProcessLock.Attempt attempt = ProcessLock.tryTake(directory, TaskStores.LOCK_FILE);
            ProcessLock lock = attempt.lock()
                    .orElseThrow(() -> new LockException("state directory " + directory + " of task " + taskId
                            + " is held by process " + attempt.holder()
                            + ": stop that one, or give this one a state.dir of its own"));
            return new DirectoryLock(directory, lock);
        } catch (IOException e) {
            throw new ProcessorStateException(
                    "cannot use state directory " + directory + " of task " + taskId + " (" + e
                            + "): it must be a directory that this user may write to, see state.dir",
                    e);
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            // The file is closed and the lock released regardless, and the file's content does not matter.
            LOG.warn("directory={} cannot close the lock file", directory, e);
        }
    }
}
