package io.streamwright.store.rocksdb;

import io.streamwright.loop.MemoryBudget;
import io.streamwright.rocksdb.RocksDbLibrary;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;

/**
 * The default RocksDB options. The block cache and write buffer budget are thread-safe, and shared by all databases for
 * the lifetime of the process.
 */
final class RocksDbSettings {
    /** RocksDB gives a quarter of these threads, or at least one, to flushes and the rest to compactions. */
    private static final int BACKGROUND_JOBS = Runtime.getRuntime().availableProcessors() + 1;

    /**
     * The part of the cache that is kept for indexes, filters and blocks that were read twice. The Java binding's default is
     * none, with which scattered reads or the scan for a snapshot evict the filters that every lookup needs.
     */
    private static final double PROTECTED_CACHE_RATIO = 0.5;

    private static final int DEFAULT_SHARD_BITS = -1;

    /**
     * The maximum number of memtables per column family. Several can wait to be flushed, so that writes do not wait for
     * the disk.
     */
    private static final int MAX_WRITE_BUFFERS = 6;

    /**
     * The size of a memtable's Bloom filter, as a fraction of the memtable's size. Keys that miss the heap cache in
     * front of RocksDB are rarely in a memtable, so the filter saves most searches of it.
     */
    private static final double WRITE_BUFFER_FILTER_RATIO = 0.01;

    /**
     * The size of the blocks in which a memtable allocates memory. Each memtable counts at least one block against the
     * shared write buffer limit, so with RocksDB's default of 1 MiB a few dozen tasks would flush constantly.
     */
    private static final long ARENA_BLOCK_BYTES = 64L << 10;

    private static final long SMALLEST_ARENA_BLOCK_BYTES = 4L << 10;
    private static final int BLOCK_BYTES = 8 << 10;
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int LOG_FILES = 2;

    /** RocksDB starts this many threads for each column family that it opens, even an empty one; by default 16. */
    private static final int FILE_OPENING_THREADS = 2;

    static final Cache CACHE;
    static final WriteBuffers WRITE_BUFFERS;
    private static final BloomFilter FILTER;

    static {
        RocksDbLibrary.load();
        CACHE = new LRUCache(
                MemoryBudget.PROCESS.rocksDbCacheBytes(), DEFAULT_SHARD_BITS, false, PROTECTED_CACHE_RATIO);
        WRITE_BUFFERS = new WriteBuffers(CACHE, MemoryBudget.PROCESS);
        FILTER = newFilter();
    }

    private RocksDbSettings() {}

    static BloomFilter newFilter() {
        return new BloomFilter(BLOOM_BITS_PER_KEY);
    }

    /** Returns the database options, under which all column families are flushed atomically. */
    static DBOptions database() {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true) // it could wait for disk space without an end
                .setWriteBufferManager(WRITE_BUFFERS.manager())
                .setMaxBackgroundJobs(BACKGROUND_JOBS) // opening grows the pools of the process to this
                .setMaxFileOpeningThreads(FILE_OPENING_THREADS)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setStatsDumpPeriodSec(0)
                .setKeepLogFileNum(LOG_FILES);
    }

    /** Gives the memtables of a column family a filter and larger blocks. */
    static void speedUpMemtables(ColumnFamilyOptions family) {
        family.setArenaBlockSize(ARENA_BLOCK_BYTES).setMemtablePrefixBloomSizeRatio(WRITE_BUFFER_FILTER_RATIO);
    }

    /** Returns the settings of a column family whose memtables take memory only as they fill. */
    static ColumnFamilyOptions columnFamily(long writeBufferBytes) {
        return new ColumnFamilyOptions()
                .setWriteBufferSize(writeBufferBytes)
                .setArenaBlockSize(SMALLEST_ARENA_BLOCK_BYTES)
                .setMaxWriteBufferNumber(MAX_WRITE_BUFFERS)
                .setLevel0SlowdownWritesTrigger(WriteThrottle.SLOWDOWN_FILES)
                .setLevel0StopWritesTrigger(WriteThrottle.STOP_FILES)
                .setMemtableWholeKeyFiltering(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(tableFormat(CACHE, FILTER));
    }

    /**
     * Returns the SST file options. Filters and indexes are partitioned: a whole filter of a file with millions of keys
     * exceeds a shard of the cache, and would be read again for every lookup. Those of level 0 are not pinned, because {@link
     * DeferredCompaction} can leave many files there.
     */
    static BlockBasedTableConfig tableFormat(Cache revealed, BloomFilter filter) {
        var format = new StoreTableConfig();
        format.setBlockCache(revealed);
        format.useSharedCache(CACHE);
        return format.setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true);
    }
}
