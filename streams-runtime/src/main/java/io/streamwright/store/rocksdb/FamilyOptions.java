package io.streamwright.store.rocksdb;

import io.streamwright.StreamsConfig;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Statistics;

/**
 * The options for opening a database and its column families.
 *
 * <p>Confined to the task's thread.
 */
final class FamilyOptions implements AutoCloseable {
    private final DBOptions database = RocksDbSettings.database();
    private final DatabaseSettings shared = new DatabaseSettings(database);
    private final long writeBufferBytes;
    private final ColumnFamilyOptions defaults;
    private final ConfigSetters setters;
    private final Map<String, ColumnFamilyOptions> custom = new HashMap<>();

    private int fastMemtables;

    /**
     * Creates the default options.
     *
     * @param configs the application's configuration, which may name a config setter
     */
    FamilyOptions(long writeBufferBytes, Map<String, Object> configs) {
        this.setters = new ConfigSetters(configs);
        this.writeBufferBytes = writeBufferBytes;
        this.defaults = RocksDbSettings.columnFamily(writeBufferBytes);
        // Statistics slow down every read and write, so they are off at level INFO, as in Kafka Streams.
        Object level = configs.get(StreamsConfig.METRICS_RECORDING_LEVEL_CONFIG);
        if (level != null && !level.toString().trim().equals("INFO")) {
            try (var statistics = new Statistics()) {
                database.setStatistics(statistics);
            }
        }
    }

    /** Applies the user's config setter, if any, to a store's column family. */
    void custom(String family, String store) {
        try (ColumnFamilyOptions own = RocksDbSettings.columnFamily(writeBufferBytes)) {
            if (RocksDbSettings.WRITE_BUFFERS.reserveFastMemtable()) {
                fastMemtables++;
                RocksDbSettings.speedUpMemtables(own);
            }
            custom.put(family, setters.of(store, shared, own));
        }
    }

    ColumnFamilyOptions of(String family) {
        return custom.getOrDefault(family, defaults);
    }

    DBOptions database() {
        return database;
    }

    void closeAfter(Throwable failure) {
        try {
            close();
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Closes the user's config setters and frees the native option objects. Call it after the database is closed. */
    @Override
    public void close() {
        try {
            setters.close();
        } finally {
            custom.values().forEach(ColumnFamilyOptions::close);
            RocksDbSettings.WRITE_BUFFERS.releaseFastMemtables(fastMemtables);
            fastMemtables = 0;
            defaults.close();
            database.close();
        }
    }
}
