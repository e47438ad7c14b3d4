package io.streamwright.log.embedded.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * An open database with one column family for batches and one per state table.
 *
 * <p>Format 2 has these families:
 *
 * <ul>
 *   <li>batches, by partition and base offset: records or one end marker ({@code BatchFormat}), from 1 KiB on in LZ4
 *       blob files;
 *   <li>partitions: a snapshot of the producers, the open and aborted transactions and the start offset, as well as the
 *       size and the cleaner's checkpoint. A start rebuilds a partition from it and the headers of later batches;
 *   <li>transactions: the latest state of each transactional id;
 *   <li>groups: the committed offsets, and those of undecided transactions;
 *   <li>topics: the id, partitions and settings, and whether the settings are confirmed;
 *   <li>default: the log's id, the number of the latest write, and the deleted bytes that are not yet reclaimed;
 *   <li>format-2, which is empty, and keeps earlier releases from opening the database.
 * </ul>
 *
 * <p>Thread-safe, except that {@link #close} needs exclusive access, which the storage's lock ensures.
 */
final class RocksFamilies implements AutoCloseable {
    private static final byte[] LOG_ID_KEY = name("log-id");
    private static final List<StateTable> TABLES = List.of(StateTable.values());

    private final RocksDB database;
    private final List<ColumnFamilyHandle> handles;
    private final ColumnFamilyHandle batches;

    private RocksFamilies(RocksDB database, List<ColumnFamilyHandle> handles) {
        this.database = database;
        this.handles = handles;
        this.batches = handles.get(1);
    }

    /** Opens an existing database for writing, which deletes the files that its manifest does not list. */
    static RocksFamilies open(Path directory, RocksTuning tuning) throws RocksDBException {
        return open(directory, tuning, tuning.database());
    }

    private static RocksFamilies open(Path directory, RocksTuning tuning, DBOptions options) throws RocksDBException {
        List<ColumnFamilyDescriptor> descriptors = descriptors(tuning);
        // Earlier releases ignore the marker. An unknown family stops them before they misread the write-ahead files.
        descriptors.add(new ColumnFamilyDescriptor(name("format-2"), tuning.state()));
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        return new RocksFamilies(RocksDB.open(options, directory.toString(), descriptors, handles), handles);
    }

    static RocksFamilies create(Path directory, RocksTuning tuning) throws RocksDBException {
        try (DBOptions options = new DBOptions(tuning.database())) {
            return open(directory, tuning, options.setCreateIfMissing(true));
        }
    }

    /** Opens a database without changing any file. */
    static RocksFamilies openReadOnly(Path directory, RocksTuning tuning, UnaryOperator<DBOptions> adjust)
            throws RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions(tuning.database())) {
            return new RocksFamilies(
                    RocksDB.openReadOnly(adjust.apply(options), directory.toString(), descriptors(tuning), handles),
                    handles);
        }
    }

    private static List<ColumnFamilyDescriptor> descriptors(RocksTuning tuning) {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, tuning.state()));
        descriptors.add(new ColumnFamilyDescriptor(name("batches"), tuning.batches()));
        for (StateTable table : TABLES) {
            descriptors.add(new ColumnFamilyDescriptor(name(table.name()), tuning.state()));
        }
        return descriptors;
    }

    private static byte[] name(String name) {
        return name.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);
    }

    RocksDB database() {
        return database;
    }

    ColumnFamilyHandle batches() {
        return batches;
    }

    /**
     * Returns the column families that hold the log's data: the one for record batches, and one for each {@code
     * StateTable}.
     */
    List<ColumnFamilyHandle> withData() {
        return handles.subList(1, 2 + TABLES.size());
    }

    /** Returns the id that ties this database to its {@code log.marker} file; empty if it predates that file. */
    Optional<String> logId() throws RocksDBException {
        return Optional.ofNullable(database.get(LOG_ID_KEY)).map(id -> new String(id, StandardCharsets.UTF_8));
    }

    void storeLogId(String id) throws RocksDBException {
        database.put(LOG_ID_KEY, id.getBytes(StandardCharsets.UTF_8));
        database.syncWal();
    }

    long batchTableBytes() throws RocksDBException {
        return database.getLongProperty(batches, "rocksdb.live-sst-files-size");
    }

    long blobBytes() throws RocksDBException {
        return database.getLongProperty(batches, "rocksdb.live-blob-file-size");
    }

    /** Writes all memtables to files, after which RocksDB deletes the write-ahead files. */
    void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            database.flush(options.setWaitForFlush(true).setAllowWriteStall(true), handles);
        }
    }

    void forEach(StateTable table, BiConsumer<String, byte[]> entries) throws RocksDBException {
        try (RocksIterator iterator = database.newIterator(of(table))) {
            for (iterator.seekToFirst();
                    iterator.isValid() && !WriteCounters.isCounter(iterator.key());
                    iterator.next()) {
                entries.accept(new String(iterator.key(), StandardCharsets.UTF_8), iterator.value());
            }
            iterator.status();
        }
    }

    ColumnFamilyHandle of(StateTable table) {
        return handles.get(2 + TABLES.indexOf(table));
    }

    @Override
    public void close() {
        handles.forEach(ColumnFamilyHandle::close);
        database.close();
    }
}
