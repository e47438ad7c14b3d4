package io.streamwright.store.spill;

import io.streamwright.lock.ProcessLock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.PersistentStorageProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory in which the buffers of one task continue. A task whose stores are all in memory uses no disk until a buffer must spill,
 * and keeps its buffers on the heap if it cannot.
 *
 * <p>Confined to the task's thread.
 */
public final class SpillArea {
    private static final Logger LOG = LoggerFactory.getLogger(SpillArea.class);
    private static final String DIRECTORY = "uncommitted";

    private final TaskId task;
    private final Path taskDirectory;
    private final Path directory;
    private final SpillBudget budget;
    private boolean isOpen;
    private boolean isUnusable;
    private long databases;

    /** The lock of the task's directory, unless a database holds it. */
    private @Nullable ProcessLock lock;

    public SpillArea(TaskId task, Path taskDirectory, SpillBudget budget) {
        this.task = task;
        this.taskDirectory = taskDirectory;
        this.directory = taskDirectory.resolve(DIRECTORY);
        this.budget = budget;
    }

    /** Deletes what a crash has left, and lets buffers spill. The task must hold the lock of a database. Further calls have no effect. */
    public void open() {
        if (!isOpen) {
            SpilledEntries.delete(directory);
            isOpen = true;
        }
    }

    private boolean tryOpen() {
        if (!isOpen && !isUnusable) {
            try {
                lock = ProcessLock.tryTake(Files.createDirectories(taskDirectory), PersistentStorageProvider.LOCK_FILE)
                        .lock()
                        .orElseThrow(() -> new IOException("another task holds its lock"));
                SpilledEntries.delete(directory);
                newEntries().close(); // an application without persistent stores need not be able to load RocksDB
                isOpen = true;
            } catch (IOException | KafkaException e) {
                isUnusable = true;
                LOG.warn("task={} keeps a large transaction on the heap, since it cannot use {}", task, directory, e);
            }
        }
        return isOpen;
    }

    /** Releases the directory, once the buffers are freed. */
    public void close() {
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException e) { // the lock is released regardless
                LOG.warn("directory={} cannot close the lock file", taskDirectory, e);
            }
            lock = null;
        }
    }

    /** Returns the account for a new buffer. */
    public Account newAccount() {
        return new Account();
    }

    /** Creates an empty database, which the caller must close. */
    public SpilledEntries newEntries() {
        Path own = directory.resolve(Long.toString(databases++));
        return new SpilledEntries(
                PersistentStorageProvider.installed().openTemporary(task, own, SpilledEntries.PARTS), own);
    }

    /** One buffer's part of the {@link SpillBudget}. */
    public final class Account {
        private long countedBytes;
        private long nextCountBytes = budget.stepBytes;

        private Account() {}

        /**
         * Counts a buffer that is about to grow, and returns whether it must spill first.
         *
         * @param hasSpilled whether part of it is on disk already, so that it gains nothing by the heap
         */
        public boolean mustSpill(long heapBytes, boolean hasSpilled) {
            if (heapBytes < nextCountBytes) {
                return false;
            }
            budget.add(heapBytes - countedBytes);
            countedBytes = heapBytes;
            nextCountBytes = heapBytes + budget.stepBytes;
            return heapBytes >= budget.smallBytes && (hasSpilled || budget.isExceeded()) && tryOpen();
        }

        /** Notes that the buffer has given up its memory. */
        public void clear() {
            if (countedBytes > 0) {
                budget.add(-countedBytes);
                countedBytes = 0;
                nextCountBytes = budget.stepBytes;
            }
        }
    }
}
