package io.streamwright.store.rocksdb;

import io.streamwright.processor.TaskId;
import io.streamwright.rocksdb.RocksDbLibrary;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.PersistentStorageProvider;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.TableFiles;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.disk.WaitingWrite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
        return openLocked(taskId, directory, stores, limits, configs);
    }

    @Override
    public CommittedStorage openTemporary(TaskId taskId, Path directory, List<String> stores) {
        List<StoreLayout> layouts = stores.stream()
                .map(name -> new StoreLayout(name, ValueLayout.PLAIN, Optional.empty(), false))
                .toList();
        List<RocksDbStorage> opened = new ArrayList<>();
        new WaitingWrite(directory)
                .run(() -> opened.add(openLocked(taskId, directory, layouts, FlushLimits.DEFAULT, Map.of())));
        RocksDbStorage storage = opened.getFirst();
        storage.makeTemporary();
        return storage;
    }

    private static RocksDbStorage openLocked(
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
