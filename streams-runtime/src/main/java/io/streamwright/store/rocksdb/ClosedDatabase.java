package io.streamwright.store.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.processor.TaskId;
import io.streamwright.rocksdb.RocksDbLibrary;
import io.streamwright.store.committed.CustomDirectory;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.RowTime;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The database of a task that is not open, whose stores need not be in the topology.
 *
 * @param directory has the lock file and the database
 */
public record ClosedDatabase(TaskId task, Path directory) {
    /** Returns the databases in a task's directory: its own, and those of stores that custom stores wrap. */
    public static List<ClosedDatabase> allOf(TaskId task, Path taskDirectory) {
        try (Stream<Path> entries = Files.list(taskDirectory)) {
            return Stream.concat(Stream.of(taskDirectory), entries.map(entry -> new CustomDirectory(entry).wrapped()))
                    .map(directory -> new ClosedDatabase(task, directory))
                    .filter(ClosedDatabase::exists)
                    .toList();
        } catch (IOException e) {
            throw new ProcessorStateException("cannot list " + taskDirectory + ": " + e, e);
        }
    }

    private boolean exists() {
        return Files.exists(files().resolve("CURRENT"));
    }

    private Path files() {
        return directory.resolve(RocksDbStorage.DATABASE);
    }

    /** Returns the changelogs of the stores that have one, by store. Writes nothing, and takes no lock. */
    public Map<String, Changelog> changelogs() {
        Map<String, Changelog> changelogs = new HashMap<>();
        saved().forEach((store, saved) -> {
            String partition = saved.position().changelog();
            saved.topicId()
                    .filter(_ -> !partition.isEmpty())
                    .ifPresent(id -> changelogs.put(
                            store, new Changelog(partition.substring(0, partition.lastIndexOf('-')), id)));
        });
        return changelogs;
    }

    /**
     * Returns the error that opening the stores would give for one that loses its timestamps or headers, if any. Writes
     * nothing, and takes no lock.
     */
    public Optional<StoreInvariantException> refusedDowngrade(List<StoreLayout> stores) {
        Map<String, Saved> saved = exists() ? saved() : Map.of();
        for (StoreLayout store : stores) {
            Saved found = saved.get(store.name());
            if (found != null
                    && found.position().changelog().equals(StorePosition.changelogOf(store))
                    && RocksDbStorage.isRefusedDowngrade(found.position().valueLayout(), store)) {
                return Optional.of(RocksDbStorage.refusal(
                        task,
                        files().toString(),
                        store.name(),
                        RocksDbStorage.refusedChange(task, found.position().valueLayout(), store, stores)));
            }
        }
        return Optional.empty();
    }

    private Map<String, Saved> saved() {
        RocksDbLibrary.load();
        Map<String, Saved> saved = new HashMap<>();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (var options = new DBOptions();
                var family = new ColumnFamilyOptions();
                RocksDB database = RocksDB.openReadOnly(
                        options.setMaxFileOpeningThreads(1),
                        files().toString(),
                        List.of(
                                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
                                new ColumnFamilyDescriptor(ColumnFamilies.POSITIONS.getBytes(UTF_8), family)),
                        handles);
                RocksIterator positions = database.newIterator(handles.get(1))) {
            for (positions.seek(new byte[] {1}); positions.isValid(); positions.next()) { // other keys start with 0
                String store = new String(positions.key(), UTF_8);
                Optional<Uuid> topicId = Optional.ofNullable(database.get(handles.get(1), CheckpointFormat.key(store)))
                        .map(checkpoint ->
                                CheckpointFormat.decode(store, checkpoint, null).topicId());
                saved.put(store, new Saved(StorePosition.fromBytes(positions.value()), topicId));
            }
            positions.status();
            return saved;
        } catch (RocksDBException e) {
            throw new ProcessorStateException("cannot read " + files() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Deletes stores so that no file keeps any of their keys or values. If that is interrupted, they open empty.
     *
     * @throws io.streamwright.errors.LockException if the database is open
     */
    @SuppressWarnings("try") // the lock is only held
    public void delete(Set<String> stores) {
        try (DirectoryLock lock = DirectoryLock.take(task, directory);
                var withoutLog = new WriteOptions();
                var waiting = new FlushOptions()) {
            withoutLog.setDisableWAL(true);
            List<String> parts = stores.stream()
                    .flatMap(store -> Stream.of(store, RowTime.indexOf(store)))
                    .toList();
            try (ColumnFamilies families = open()) {
                List<String> present = parts.stream().filter(families::hasStore).toList();
                for (String part : present) {
                    new Ingestion(families, part, withoutLog).recover();
                    families.database()
                            .put(families.positions(), withoutLog, RocksDbStorage.loadingKey(part), new byte[0]);
                }
                families.database().flush(waiting, families.all());
                for (String part : present) {
                    families.database().dropColumnFamily(families.store(part));
                }
            }
            // Opening replaces the MANIFEST, which has the first and last key of each former file.
            try (ColumnFamilies families = open();
                    var batch = new WriteBatch()) {
                for (String part : parts) {
                    for (byte[] key : List.of(
                            part.getBytes(UTF_8),
                            CheckpointFormat.key(part),
                            CheckpointFormat.marksKey(part),
                            RocksDbStorage.loadingKey(part))) {
                        batch.delete(families.positions(), key);
                    }
                }
                families.database().write(withoutLog, batch);
                families.database().flush(waiting, families.all());
            }
        } catch (RocksDBException e) {
            throw new ProcessorStateException(
                    "cannot delete stores " + stores + " in " + files() + ": " + e.getMessage(), e);
        }
    }

    private ColumnFamilies open() throws RocksDBException {
        return ColumnFamilies.open(files(), List.of(), FlushLimits.DEFAULT.writeBufferBytes(), Map.of());
    }

    /** The topic of which a store is a copy. Its id is {@link Uuid#ZERO_UUID} if unknown. */
    public record Changelog(String topic, Uuid id) {}

    private record Saved(StorePosition position, Optional<Uuid> topicId) {}
}
