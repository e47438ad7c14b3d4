package io.streamwright.store.committed;

import io.streamwright.processor.TaskId;
import io.streamwright.settings.ClassLoading;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/**
 * Opens committed state on disk; found with {@link ServiceLoader}.
 *
 * <p>Thread-safe.
 */
public interface PersistentStorageProvider {
    /** The file that the owner of a task's directory locks. */
    String LOCK_FILE = ".lock";

    /**
     * Opens a task's state directory, creating it if necessary and keeping existing state.
     *
     * @param stores the persistent stores to open, which may differ from those that the directory was last opened with
     * @param configs the application's configuration
     * @throws io.streamwright.errors.LockException if the directory is in use; nothing was changed
     * @throws StoreInvariantException if it holds state that the task cannot have committed; nothing was changed
     */
    CommittedStorage open(
            TaskId taskId, Path directory, List<StoreLayout> stores, FlushLimits limits, Map<String, Object> configs);

    /**
     * Creates empty stores that need not survive a crash or their closing. On a full disk, it waits for space. Any thread may close the result.
     *
     * @param directory one that the caller deletes afterwards
     */
    CommittedStorage openTemporary(TaskId taskId, Path directory, List<String> stores);

    /** Returns the format of the files that {@link CommittedStorage#prepareLoad} takes. */
    TableFiles tableFiles();

    /** Returns the provider on the class path. */
    static PersistentStorageProvider installed() {
        return ClassLoading.providers(
                        PersistentStorageProvider.class,
                        ServiceLoader.load(
                                PersistentStorageProvider.class, PersistentStorageProvider.class.getClassLoader()),
                        "io.streamwright.store.rocksdb.RocksDbStorageProvider")
                .getFirst();
    }
}
