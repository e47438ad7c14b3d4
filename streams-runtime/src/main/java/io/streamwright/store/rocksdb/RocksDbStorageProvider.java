package io.streamwright.store.rocksdb;

import io.streamwright.processor.TaskId;
import io.streamwright.rocksdb.RocksDbLibrary;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.PersistentStorageProvider;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.TableFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Opens RocksDB for persistent stores. */
public final class RocksDbStorageProvider implements PersistentStorageProvider {

    /** Creates the provider. Called by {@link java.util.ServiceLoader}. */
    public RocksDbStorageProvider() {}

    @Override
    public TableFiles tableFiles() {
        RocksDbLibrary.load();
        return new SstFiles();
    }

    @Override
    public CommittedStorage open(
            TaskId taskId, Path directory, List<StoreLayout> stores, FlushLimits limits, Map<String, Object> configs) {
        RocksDbLibrary.load(); // not in a static initializer, whose failure would hide the cause
        DirectoryLock lock = DirectoryLock.take(taskId, directory);
        try {
            return RocksDbStorage.open(taskId, lock, stores, limits, configs);
        } catch (Throwable e) {
            lock.close();
            throw e;
        }
    }
}
