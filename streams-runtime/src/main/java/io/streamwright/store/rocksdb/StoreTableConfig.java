package io.streamwright.store.rocksdb;

import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;

/**
 * The table format that a {@code RocksDBConfigSetter} receives. The replacement jar has it under the name to which
 * setters cast the table format of Kafka Streams. Not thread-safe.
 */
public class StoreTableConfig extends BlockBasedTableConfig {
    private @Nullable Cache chosen;

    /** Creates a table format with RocksDB's defaults. */
    public StoreTableConfig() {}

    /** Creates a table format with a cache that {@link #blockCache} does not reveal. */
    public StoreTableConfig(Cache shared) {
        super.setBlockCache(shared);
    }

    @Override
    public BlockBasedTableConfig setBlockCache(Cache cache) {
        chosen = cache;
        return super.setBlockCache(cache);
    }

    /** Returns the cache that the setter chose, or null. Never the shared cache, because setters close the result. */
    public @Nullable Cache blockCache() {
        return chosen;
    }
}
