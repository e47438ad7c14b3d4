package io.streamwright.log.embedded.storage;

import io.streamwright.lock.PrivateDirectories;
import io.streamwright.log.embedded.batch.RecordBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The embedded log's RocksDB database while it is open for writing. It records the number of acknowledged writes in the
 * {@code log.marker} file, so that lost writes can be detected.
 *
 * <p>One thread writes. {@link #close} needs exclusive access, which the lock of {@link RocksLogStorage} ensures.
 */
final class LogDatabase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogDatabase.class);
    private static final String OWN_ENTRIES = "log|log\\.marker.*|in-use\\.lock|socket";

    private final Path directory;
    private final RocksFamilies families;
    private final FlushMode flush;
    private final SpaceReclaimer reclaimer;
    private final MarkerFile markerFile;
    private final WriteOptions options;
    private long writes;

    private LogDatabase(Path directory, RocksFamilies families, LogMarker found, FlushMode flush)
            throws IOException, RocksDBException {
        this.directory = directory;
        this.families = families;
        this.flush = flush;
        this.writes = WriteCounters.lastWrite(families);
        if (writes < found.acknowledgedWrites()) {
            LOG.warn(
                    "the log in {} has lost its last {} writes, which embedded.flush=os allows when the machine crashes",
                    directory,
                    found.acknowledgedWrites() - writes);
        }
        this.reclaimer = new SpaceReclaimer(families);
        // RocksDB has synced all that it recovered.
        LogMarker.State state = found.state() == LogMarker.State.INCOMPLETE ? found.state() : LogMarker.State.READY;
        this.markerFile = new MarkerFile(directory, LogMarker.of(found.logId(), state, writes));
        this.options = new WriteOptions();
    }

    /**
     * Opens a database that has passed the {@link IntegrityCheck}, creating or upgrading it if necessary.
     *
     * @param marker the content for the {@code log.marker} file, whose state says whether to create or upgrade; stored
     *     first, so that the next start continues after a crash at any point
     */
    static LogDatabase open(Path directory, LogMarker marker, RocksTuning tuning, FlushMode flush)
            throws IOException, RocksDBException {
        Path database = directory.resolve(LogFiles.DATABASE);
        if (marker.state() != LogMarker.State.READY) {
            if (LogFiles.list(directory, OWN_ENTRIES).equals(LogFiles.list(directory, LogFiles.ANY))) {
                PrivateDirectories.create(directory);
            }
            MarkerFile.store(directory, marker);
            PrivateDirectories.create(database);
        }
        RocksFamilies families = switch (marker.state()) {
            case CREATING, INCOMPLETE -> RocksFamilies.create(database, tuning);
            case UPGRADING, READY -> RocksFamilies.open(database, tuning);
        };
        try {
            if (marker.state() != LogMarker.State.READY) {
                families.storeLogId(marker.logId());
            }
            ManifestCopy.update(database);
            return new LogDatabase(directory, families, marker, flush);
        } catch (Throwable failure) {
            families.close();
            throw failure;
        }
    }

    RocksFamilies families() {
        return families;
    }

    SpaceReclaimer reclaimer() {
        return reclaimer;
    }

    LogMarker marker() {
        return markerFile.marker();
    }

    void write(StorageWrite write, boolean sync) throws IOException, RocksDBException {
        try (WriteBatch batch = new WriteBatch((int) Math.min(Integer.MAX_VALUE, write.sizeBytes() + (1 << 10)))) {
            write.replay(new BatchSink(families, batch));
            WriteCounters.add(families, batch, writes + 1);
            reclaimer.count(batch, write.droppedBytes());
            families.database().write(options.setSync(sync && flush == FlushMode.SYNC), batch);
        }
        writes++;
        if (sync) {
            markerFile.acknowledge(writes, flush);
        }
    }

    /** Makes all writes durable in table files, so that a closed log does not depend on its write-ahead files. */
    void prepareClose() throws IOException, RocksDBException {
        families.flush();
        markerFile.acknowledge(writes, FlushMode.SYNC);
        reclaimer.reclaimBeforeClose();
        families.database().cancelAllBackgroundWork(true);
        ManifestCopy.update(directory.resolve(LogFiles.DATABASE));
    }

    @Override
    public void close() throws IOException {
        families.close();
        reclaimer.close();
        options.close();
        markerFile.close();
    }

    /** Copies the appends, puts and deletions of a {@link StorageWrite} into a RocksDB write batch. */
    private record BatchSink(RocksFamilies families, WriteBatch target) implements StorageWrite.Sink<RocksDBException> {
        @Override
        public void append(PartitionKey partition, RecordBatch batch) throws RocksDBException {
            target.put(families.batches(), partition.at(batch.baseOffset()), batch.bytes());
        }

        @Override
        public void put(StateTable table, String key, byte @Nullable [] value) throws RocksDBException {
            ColumnFamilyHandle family = families.of(table);
            byte[] encoded = key.getBytes(StandardCharsets.UTF_8);
            if (value == null) {
                target.delete(family, encoded);
            } else {
                target.put(family, encoded, value);
            }
        }

        @Override
        public void dropBatches(PartitionKey partition, long startOffset, long endOffset) throws RocksDBException {
            target.deleteRange(families.batches(), partition.at(startOffset), partition.at(endOffset));
        }
    }
}
