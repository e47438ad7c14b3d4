package io.streamwright.log.embedded.storage;

import io.streamwright.lock.ProcessLock;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.rocksdb.RocksDbLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the log in one RocksDB, whose write-ahead log makes a multi-partition write atomic, and durable with a single
 * sync.
 *
 * <p>Thread-safe. A read-write lock prevents use of the database while {@link #recover} or {@link #close} closes it. It
 * is taken per write and per read of batches that are not cached, never per record.
 */
public final class RocksLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLogStorage.class);

    private final Path directory;
    private final FlushMode flush;
    private final RocksFailures failures;
    private final ProcessLock directoryLock;
    private final LogBackup backups;
    /**
     * The file key, such as the inode, of the directory's lock file, kept to detect a replaced directory. Null before
     * the first opening, and on file systems without file keys.
     */
    private @Nullable Object lockFileKey;

    private final RocksTuning tuning = new RocksTuning();
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    /** The open RocksDB database; null while storage is closed or could not be reopened. Guarded by {@code lock}. */
    private @Nullable LogDatabase database;
    /**
     * The log id and write counts when the database was last closed, against which it is verified on reopening; null
     * before the first close.
     */
    private @Nullable LogMarker lastMarker;

    // Volatile: set at the first opening, read by any thread.
    private volatile Optional<String> logId = Optional.empty();

    private boolean closed;

    private RocksLogStorage(Path directory, FlushMode flush, ProcessLock directoryLock) {
        this.directory = directory;
        this.flush = flush;
        this.directoryLock = directoryLock;
        this.failures = new RocksFailures(directory.toString());
        this.backups = new LogBackup(directory);
    }

    /**
     * Opens the storage in a directory, creating it if there is none.
     *
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException if the directory is unusable or the log is
     *     damaged; the log was not changed
     * @throws KafkaStorageException on an I/O error
     */
    public static RocksLogStorage open(Path directory, FlushMode flush) {
        RocksDbLibrary.load();
        RocksLogStorage storage = new RocksLogStorage(directory, flush, DirectoryLock.take(directory));
        try {
            storage.recover();
            return storage;
        } catch (RuntimeException failure) {
            storage.close();
            throw failure;
        }
    }

    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public void recover() {
        cancelReclaiming();
        withLock(lock.writeLock(), "opened", () -> {
            if (closed) {
                throw new KafkaStorageException("the log in " + directory + " is closed");
            }
            requireSameDirectory();
            closeDatabase();
            IntegrityCheck check = new IntegrityCheck(directory, tuning);
            LogMarker marker = lastMarker;
            if (marker == null) {
                lockFileKey = readLockFileKey();
                marker = check.identify();
                backups.deleteCheckpoint();
            } else {
                check.verify(marker, 0);
            }
            database = LogDatabase.open(directory, marker, tuning, flush);
            logId = Optional.of(marker.logId());
        });
    }

    /**
     * Fails if the log's directory was deleted, moved or replaced. RocksDB would go on writing to unlinked files, and
     * create and delete files by path in another log.
     */
    private void requireSameDirectory() throws IOException, RocksDBException {
        if (isSameDirectory()) {
            return;
        }
        LogDatabase open = database;
        if (open != null) {
            open.families().database().disableFileDeletions();
            open.families().database().cancelAllBackgroundWork(false);
        }
        throw new InvalidConfigurationException("directory " + directory
                + " was deleted, moved or replaced while this process had its log open; restart the process");
    }

    private boolean isSameDirectory() throws IOException {
        return lockFileKey == null || lockFileKey.equals(readLockFileKey());
    }

    private @Nullable Object readLockFileKey() throws IOException {
        try {
            return Files.readAttributes(directory.resolve("in-use.lock"), BasicFileAttributes.class)
                    .fileKey();
        } catch (NoSuchFileException deleted) {
            return null;
        }
    }

    /** Cancels the compaction that frees disk space, which could hold the read lock for minutes. */
    private void cancelReclaiming() {
        withLock(lock.readLock(), "closed", () -> {
            if (database != null) {
                database.reclaimer().cancel();
            }
        });
    }

    private void closeDatabase() throws IOException {
        LogDatabase closing = database;
        database = null;
        if (closing != null) {
            lastMarker = closing.marker();
            // Closing would rewrite the manifest of a log that has taken this one's place, so the database is leaked.
            if (isSameDirectory() || Files.notExists(directory.resolve(LogFiles.DATABASE))) {
                closing.close();
            }
        }
    }

    @Override
    public void write(StorageWrite write, boolean sync) {
        withLock(lock.readLock(), "written", () -> {
            requireSameDirectory();
            database().write(write, sync);
        });
    }

    @Override
    public void forEach(StateTable table, BiConsumer<String, byte[]> entries) {
        withLock(lock.readLock(), "read", () -> {
            try {
                database().families().forEach(table, entries);
            } catch (RocksDBException cause) {
                throw failures.reading("table " + table, cause);
            }
        });
    }

    @Override
    public void readBatches(PartitionKey partition, long fromOffset, Predicate<RecordBatch> consumer) {
        withLock(lock.readLock(), "read", () -> {
            try (BatchIterator batches = new BatchIterator(database().families(), partition, 0, directory)) {
                batches.read(fromOffset, consumer);
            } catch (RocksDBException cause) {
                throw failures.reading(
                        "a batch of " + partition.topicPartition() + " at or after offset " + fromOffset, cause);
            }
        });
    }

    @Override
    public boolean maintain(boolean urgentOnly) {
        lock.readLock().lock();
        try {
            requireSameDirectory();
            boolean reclaimed = database().reclaimer().reclaim(urgentOnly);
            ManifestCopy.update(directory.resolve(LogFiles.DATABASE));
            return reclaimed;
        } catch (IOException | RocksDBException cause) {
            throw failures.couldNotBe("cleaned up", cause);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public Optional<String> logId() {
        return logId;
    }

    @Override
    public void backup(Path target) {
        String action = "backed up to " + target;
        try {
            backups.copyTo(
                    target,
                    () -> withLock(lock.readLock(), action, () -> {
                        requireSameDirectory();
                        backups.checkpoint(database().families());
                    }));
        } catch (IOException | RocksDBException cause) {
            throw failures.couldNotBe(action, cause);
        }
    }

    private LogDatabase database() {
        if (database == null) {
            throw new KafkaStorageException("the log in " + directory + (closed ? " is closed" : " is not open"));
        }
        return database;
    }

    private void withLock(Lock held, String action, DiskAccess access) {
        held.lock();
        try {
            access.run();
        } catch (IOException | RocksDBException cause) {
            throw failures.couldNotBe(action, cause);
        } finally {
            held.unlock();
        }
    }

    @Override
    public void close() {
        cancelReclaiming();
        withLock(lock.writeLock(), "closed", () -> {
            if (!closed) {
                closed = true;
                try (directoryLock;
                        tuning) {
                    prepareClose();
                    closeDatabase();
                }
            }
        });
    }

    private void prepareClose() {
        try {
            if (database != null) {
                requireSameDirectory();
                database.prepareClose();
            }
        } catch (InvalidConfigurationException | IOException | RocksDBException cause) {
            LOG.warn("the log in {} did not close cleanly: {}", directory, cause.toString());
        }
    }

    private interface DiskAccess {
        void run() throws IOException, RocksDBException;
    }
}
