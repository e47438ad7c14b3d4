package io.streamwright.log.embedded.storage;

import io.streamwright.loop.MemoryBudget;
import io.streamwright.rocksdb.RocksDbLibrary;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksObject;

/**
 * Options of RocksDB for the load of a log: large values written once in order, small state overwritten often.
 *
 * <p>Owner: the storage that made it, which closes it after the database. Memory is bounded by {@link #BLOCK_CACHE_BYTES} and
 * {@link #ALL_MEMTABLES_BYTES}.
 */
final class RocksTuning implements AutoCloseable {
    static final long BLOCK_CACHE_BYTES = MemoryBudget.PROCESS.fitted(24L << 20);
    static final long ALL_MEMTABLES_BYTES = MemoryBudget.PROCESS.fitted(96L << 20);
    private static final long BATCH_MEMTABLE_BYTES = MemoryBudget.PROCESS.fitted(32L << 20);
    private static final long STATE_MEMTABLE_BYTES = 4L << 20;
    private static final int MEMTABLES = 3;
    /** Values from this size on are written to blob files once and never again by compaction. */
    private static final long MIN_BLOB_BYTES = 1024;

    /**
     * The size limit of a RocksDB blob file. A flush writes in key order, so small files mostly hold one topic and are
     * deleted whole, without copying.
     */
    private static final long BLOB_FILE_BYTES = 4L << 20;

    private static final int MAX_OPEN_FILES = 512;
    private static final long MANIFEST_BYTES = 4L << 20;
    /** The number of range deletions at which a memtable is flushed, because each one slows down reads. */
    private static final int MAX_RANGE_DELETIONS = 2_000;
    /**
     * The number of level-0 files at which RocksDB stops writes. It is high because they hold little more than
     * references to blobs, and accumulate while disk space is reclaimed.
     */
    private static final int MAX_LEVEL0_FILES = 128;
    /**
     * The size of the write-ahead log at which RocksDB forces a flush. Without it, a rarely flushed column family would
     * prevent truncation of that shared log.
     */
    private static final long MAX_WAL_BYTES = 64L << 20;

    /** A flush syncs each blob file before it starts the next. A second flush uses the processor meanwhile. */
    private static final int MAX_FLUSHES = 2;

    /** How much of a file is written before the kernel is asked to start writing it out, which shortens the sync. */
    private static final long BYTES_PER_SYNC = 1L << 20;

    private static final int KEPT_INFO_LOGS = 2;

    private final Cache blockCache;
    private final DBOptions database;
    private final ColumnFamilyOptions batches;
    private final ColumnFamilyOptions state;

    @SuppressWarnings("deprecation") // setMaxBackgroundJobs allows two flushes only together with six compactions
    RocksTuning() {
        RocksDbLibrary.load();
        blockCache = new LRUCache(BLOCK_CACHE_BYTES);
        database = new DBOptions()
                .setCreateMissingColumnFamilies(true)
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setMaxFileOpeningThreads(1)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setDbWriteBufferSize(ALL_MEMTABLES_BYTES)
                .setMaxTotalWalSize(MAX_WAL_BYTES)
                .setWalBytesPerSync(BYTES_PER_SYNC)
                .setBytesPerSync(BYTES_PER_SYNC)
                .setMaxBackgroundFlushes(MAX_FLUSHES)
                // Blob files are read in order, and only the kernel reads ahead in them.
                .setAdviseRandomOnOpen(false)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(KEPT_INFO_LOGS)
                .setStatsDumpPeriodSec(0);
        batches = new ColumnFamilyOptions()
                .setTableFormatConfig(tables())
                .setWriteBufferSize(BATCH_MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(MEMTABLES)
                .setMergeOperatorName(WriteCounters.MERGE_OPERATOR)
                .setMemtableMaxRangeDeletions(MAX_RANGE_DELETIONS)
                .setLevel0SlowdownWritesTrigger(MAX_LEVEL0_FILES / 2)
                .setLevel0StopWritesTrigger(MAX_LEVEL0_FILES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                .setEnableBlobFiles(true)
                .setMinBlobSize(MIN_BLOB_BYTES)
                .setBlobFileSize(BLOB_FILE_BYTES);
        state = new ColumnFamilyOptions()
                .setTableFormatConfig(tables())
                .setMergeOperatorName(WriteCounters.MERGE_OPERATOR)
                .setWriteBufferSize(STATE_MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(MEMTABLES);
    }

    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig().setBlockCache(blockCache);
    }

    DBOptions database() {
        return database;
    }

    ColumnFamilyOptions batches() {
        return batches;
    }

    ColumnFamilyOptions state() {
        return state;
    }

    @Override
    public void close() {
        List.<RocksObject>of(database, batches, state, blockCache).forEach(RocksObject::close);
    }
}
