package io.streamwright.store.rocksdb;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractCompactionFilter;
import org.rocksdb.AbstractCompactionFilterFactory;
import org.rocksdb.AbstractComparator;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.AbstractSlice;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.LoggerInterface;
import org.rocksdb.MemTableConfig;
import org.rocksdb.MergeOperator;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksObject;
import org.rocksdb.SkipListMemTableConfig;
import org.rocksdb.SstFileManager;
import org.rocksdb.Statistics;
import org.rocksdb.TableFormatConfig;
import org.rocksdb.WriteBufferManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The options passed to a user's config setter. Ignores changes that would affect the store's content or key order.
 *
 * <p>Setters close what they find here, so every native object that they can reach belongs to this store alone. Some also
 * close their own shared objects with the first store that closes. A closed object is never passed to RocksDB, where it
 * would crash the process.
 *
 * <p>Owner: the worker that opens the store.
 */
final class StoreOptions extends Options {
    private static final Logger LOG = LoggerFactory.getLogger(StoreOptions.class);

    /** The size of a store's own cache in Kafka Streams. This one stays empty unless the setter installs it. */
    private static final long SPARE_CACHE_BYTES = 50L << 20;

    private final Cache spareCache = new LRUCache(SPARE_CACHE_BYTES);
    private final BloomFilter filter = RocksDbSettings.newFilter();
    private final Set<String> refused = new LinkedHashSet<>();
    private final Set<String> ignoredOfDatabase = new TreeSet<>();
    private final DatabaseSettings database;
    private final Map<Method, Object> initialValues;

    StoreOptions(DatabaseSettings database, ColumnFamilyOptions family) {
        super(database.options(), family);
        this.database = database;
        this.initialValues = DatabaseSettings.valuesIn(this);
        // Options does not expose the table format of the options it was built from.
        setTableFormatConfig(RocksDbSettings.tableFormat(spareCache, filter));
    }

    /**
     * Returns the names of the options that the user's config setter tried to change and that were ignored, in call
     * order.
     */
    List<String> refused() {
        return new ArrayList<>(refused);
    }

    /** Applies the setter's remaining changes to the database, and returns the names of all its ignored database options. */
    List<String> applyToDatabase() {
        ignoredOfDatabase.addAll(database.applyChanges(initialValues, this));
        return List.copyOf(ignoredOfDatabase);
    }

    /** Gives an object to the database at once, because the setter may close it before it returns. Returns whether it is open. */
    private boolean share(String setting, RocksObject object, Consumer<DBOptions> set) {
        if (isClosed(object)) {
            return false;
        }
        if (!database.choose(setting, object, set)) {
            ignore(setting);
        }
        return true;
    }

    private Options ignore(String setting) {
        ignoredOfDatabase.add(setting);
        return this;
    }

    private Options refuse(String setting) {
        refused.add(setting);
        return this;
    }

    @Override
    public Options setComparator(BuiltinComparator builtinComparator) {
        return refuse("comparator");
    }

    @Override
    public Options setComparator(AbstractComparator comparator) {
        return refuse("comparator");
    }

    @Override
    public Options setMergeOperatorName(String name) {
        return refuse("mergeOperator");
    }

    @Override
    public Options setMergeOperator(MergeOperator mergeOperator) {
        return refuse("mergeOperator");
    }

    @Override
    public Options setCompactionFilter(AbstractCompactionFilter<? extends AbstractSlice<?>> compactionFilter) {
        return refuse("compactionFilter");
    }

    @Override
    public Options setCompactionFilterFactory(
            AbstractCompactionFilterFactory<? extends AbstractCompactionFilter<?>> compactionFilterFactory) {
        return refuse("compactionFilterFactory");
    }

    @Override
    public Options setTtl(long ttl) {
        return refuse("ttl");
    }

    @Override
    public Options setCompactionStyle(CompactionStyle compactionStyle) {
        // FIFO compaction deletes old data.
        return compactionStyle == CompactionStyle.FIFO
                ? refuse("compactionStyle=FIFO")
                : super.setCompactionStyle(compactionStyle);
    }

    @Override
    public Options setInplaceUpdateSupport(boolean inplaceUpdateSupport) {
        // Snapshots and iterators would see later writes.
        return refuse("inplaceUpdateSupport");
    }

    @Override
    public Options setCfPaths(Collection<DbPath> cfPaths) {
        return refuse("cfPaths");
    }

    @Override
    public Options useFixedLengthPrefixExtractor(int length) {
        // Seeking would miss keys of other prefixes.
        return refuse("prefixExtractor");
    }

    @Override
    public Options useCappedPrefixExtractor(int length) {
        return refuse("prefixExtractor");
    }

    @Override
    public Options optimizeForPointLookup(long blockCacheSizeMb) {
        return refuse("optimizeForPointLookup"); // sets a prefix extractor
    }

    @Override
    public Options setTableFormatConfig(TableFormatConfig config) {
        if (!(config instanceof BlockBasedTableConfig table)) {
            return refuse("tableFormatConfig=" + config.getClass().getSimpleName());
        }
        if (table instanceof StoreTableConfig own && isClosed(own.blockCache())) {
            own.useSharedCache(RocksDbSettings.CACHE);
        }
        if (isClosed(table.filterPolicy())) {
            table.setFilterPolicy(null);
        }
        if (table.noBlockCache()) {
            table.setCacheIndexAndFilterBlocks(false)
                    .setPinL0FilterAndIndexBlocksInCache(false); // defaults that need a cache
        }
        if (table.indexType() == IndexType.kHashSearch) {
            refuse("indexType=kHashSearch"); // needs a prefix extractor
            table.setIndexType(IndexType.kTwoLevelIndexSearch);
        }
        return super.setTableFormatConfig(table);
    }

    @Override
    public Options setMemTableConfig(MemTableConfig config) {
        // The others need a prefix extractor, or a database without concurrent writes.
        return config instanceof SkipListMemTableConfig ? super.setMemTableConfig(config) : refuse("memTableConfig");
    }

    @Override
    public Options setWriteBufferManager(WriteBufferManager manager) {
        if (manager.allowStall()) {
            // Only a database that is written flushes, so the buffers of idle tasks could stall the others for ever.
            return ignore("writeBufferManager with allowStall");
        }
        return share("writeBufferManager", manager, shared -> shared.setWriteBufferManager(manager))
                ? super.setWriteBufferManager(manager)
                : this;
    }

    @Override
    public Options setStatistics(Statistics statistics) {
        return share("statistics", statistics, shared -> shared.setStatistics(statistics))
                ? super.setStatistics(statistics)
                : this;
    }

    @Override
    public Options setRowCache(Cache cache) {
        return ignore("rowCache"); // RocksDB would refuse to delete a range
    }

    @Override
    public Options setRateLimiter(RateLimiter limiter) {
        return share("rateLimiter", limiter, shared -> shared.setRateLimiter(limiter))
                ? super.setRateLimiter(limiter)
                : this;
    }

    @Override
    public Options setIncreaseParallelism(int totalThreads) {
        // RocksDB's method would also cut the whole process down to one flush thread.
        return setMaxBackgroundJobs(totalThreads);
    }

    @Override
    public Options setEnv(Env env) {
        return ignore("env");
    }

    @Override
    public Options setDbPaths(Collection<DbPath> dbPaths) {
        return ignore("dbPaths");
    }

    @Override
    public Options setSstFileManager(SstFileManager sstFileManager) {
        return ignore("sstFileManager");
    }

    @Override
    public Options setLogger(LoggerInterface logger) {
        return ignore("logger");
    }

    @Override
    public Options setListeners(List<AbstractEventListener> listeners) {
        return ignore("listeners");
    }

    @Override
    public Options setWalFilter(AbstractWalFilter walFilter) {
        return ignore("walFilter");
    }

    private static boolean isClosed(@Nullable RocksObject object) {
        if (object == null || object.isOwningHandle()) {
            return false;
        }
        LOG.warn(
                "a closed {} of rocksdb.config.setter is ignored: do not close objects that other stores use",
                object.getClass().getSimpleName());
        return true;
    }

    @Override
    public void close() {
        super.close();
        filter.close();
        spareCache.close();
    }
}
