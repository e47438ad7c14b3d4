package io.streamwright.store.spill;

import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.PersistentStorageProvider;
import java.nio.file.Path;

/**
 * The directory in which the buffers of one task continue. A task whose stores are all in memory uses no disk.
 *
 * <p>Confined to the task's thread.
 */
public final class SpillArea {
    private static final String DIRECTORY = "uncommitted";

    private final TaskId task;
    private final Path directory;
    private final SpillBudget budget;
    private boolean isOpen;
    private long databases;

    public SpillArea(TaskId task, Path taskDirectory, SpillBudget budget) {
        this.task = task;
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
            return isOpen && heapBytes >= budget.smallBytes && (hasSpilled || budget.isExceeded());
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
