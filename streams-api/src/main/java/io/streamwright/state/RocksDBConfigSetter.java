package io.streamwright.state;

import java.util.Map;
import org.rocksdb.Options;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Customizes the RocksDB options of persistent stores. Set it with {@code rocksdb.config.setter}; the class needs a
 * no-argument constructor.
 *
 * <p>The stores of a task share one RocksDB database, with a column family each. Column family options apply to their
 * store: write buffers, compaction, compression, levels, blob files and the table format. To change the block size,
 * block cache or filters, modify {@link Options#tableFormatConfig()} and set it again.
 *
 * <p>These database options apply to the whole task, and the first store that changes one decides: background jobs and
 * subcompactions, open files, direct I/O, read-ahead, syncing, the delayed write rate, the manifest's size, the info log's level
 * and rotation, statistics, a rate limiter, and a write buffer manager that does not stall. Other database options are
 * ignored with a warning. The threads belong to the process, which has as many as any database has asked for.
 *
 * <p>Options that could change a store's contents or key order are also ignored with a warning: comparators, merge
 * operators, compaction filters, TTL, FIFO compaction, in-place updates, prefix extractors, table formats that are not
 * block-based, hash indexes, memtables other than skip lists, and paths outside the task's directory.
 *
 * <p>A new instance is created whenever a store is opened. It is called by the worker that opens or closes the store.
 *
 * <p>All stores share one block cache, unless the setter sets another. The table format's {@code blockCache()} returns
 * a spare one, which the setter may close.
 *
 * <p>The index of a table with a time to live keeps the default options and cache. Files from a snapshot or a long
 * restore keep the default compression until they are compacted.
 */
public interface RocksDBConfigSetter {
    /** A logger for implementations. */
    Logger LOG = LoggerFactory.getLogger(RocksDBConfigSetter.class);

    /**
     * Modifies the options of a store before it is opened. An exception fails the task.
     *
     * @param options the options to modify; do not close them
     * @param configs the application's configuration
     */
    void setConfig(String storeName, Options options, Map<String, Object> configs);

    /**
     * Closes the objects that {@link #setConfig} created, such as caches and filters, which RocksDB does not close.
     * Called once, after the store has closed or failed to open.
     *
     * @param options the modified options; do not close them
     */
    void close(String storeName, Options options);
}
