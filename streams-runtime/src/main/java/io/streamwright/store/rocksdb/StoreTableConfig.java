package io.streamwright.store.rocksdb;

import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;

/**
 * The table format that a {@code RocksDBConfigSetter} receives. The replacement jar has it under the name to which
 * setters cast the table format of Kafka Streams. Not thread-safe.
 */
public class StoreTableConfig extends BlockBasedTableConfig {
    private @Nullable Cache revealed;

    /** Creates a table format with RocksDB's defaults. */
    public StoreTableConfig() {}

    @Override
    public BlockBasedTableConfig setBlockCache(Cache cache) {
        revealed = cache;
        return super.setBlockCache(cache);
    }

    /** Uses a cache without revealing it, because setters close the result of {@link #blockCache}. */
    public void useSharedCache(Cache shared) {
        super.setBlockCache(shared);
    }

    /** Returns the argument of the last {@link #setBlockCache}, or null. */
    public @Nullable Cache blockCache() {
        return revealed;
    }
}
