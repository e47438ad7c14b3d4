package io.streamwright.store.rocksdb;

import java.util.HashMap;
import java.util.Map;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/**
 * The options for opening a database and its column families.
 *
 * <p>Owner: the worker that owns the task.
 */
final class FamilyOptions implements AutoCloseable {
    private final DBOptions database = RocksDbSettings.database();
    private final long writeBufferBytes;
    private final ColumnFamilyOptions house;
    private final ConfigSetters program;
    private final Map<String, ColumnFamilyOptions> ofProgram = new HashMap<>();

    /**
     * Creates the default options.
     *
     * @param configs the application's configuration, which may name a config setter
     */
    FamilyOptions(long writeBufferBytes, Map<String, Object> configs) {
        this.program = new ConfigSetters(configs);
        this.writeBufferBytes = writeBufferBytes;
        this.house = RocksDbSettings.columnFamily(writeBufferBytes);
    }

    /** Applies the user's config setter, if any, to a store's column family. */
    void ofProgram(String family, String store) {
        ofProgram.put(family, program.of(store, database, writeBufferBytes));
    }

    ColumnFamilyOptions of(String family) {
        return ofProgram.getOrDefault(family, house);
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

    /** Called when the database is closed. */
    @Override
    public void close() {
        try {
            program.close();
        } finally {
            ofProgram.values().forEach(ColumnFamilyOptions::close);
            house.close();
            database.close();
        }
    }
}
