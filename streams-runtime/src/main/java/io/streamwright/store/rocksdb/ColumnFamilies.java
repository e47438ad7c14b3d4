package io.streamwright.store.rocksdb;

import com.google.common.collect.Maps;
import io.streamwright.store.committed.RowTime;
import io.streamwright.store.committed.StoreLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBufferManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task's open RocksDB database, with one column family per store and one for the stores' changelog offsets. RocksDB
 * requires all families to be opened, so those of removed stores are opened too and left unchanged.
 *
 * <p>Confined to the task's thread, except that {@link DiskSpaceWait} looks after a blocked write, and {@link UnflushedRows} flushes.
 */
final class ColumnFamilies implements AutoCloseable {
    static final String POSITIONS = "positions";
    private static final Logger LOG = LoggerFactory.getLogger(ColumnFamilies.class);

    /** Prevents collisions between store names and internal column families. */
    private static final String STORE_PREFIX = "store-";

    private final FamilyOptions options;
    private final RocksDB database;
    private final Map<String, ColumnFamilyHandle> handles;
    private final RocksDbMetrics metrics;

    private ColumnFamilies(FamilyOptions options, RocksDB database, Map<String, ColumnFamilyHandle> handles) {
        this.options = options;
        this.database = database;
        this.handles = handles;
        this.metrics = new RocksDbMetrics(database, options.database().statistics());
    }

    static ColumnFamilies open(
            Path directory, List<StoreLayout> stores, long writeBufferBytes, Map<String, Object> configs)
            throws RocksDBException {
        FamilyOptions options = new FamilyOptions(writeBufferBytes, configs);
        try {
            stores.stream()
                    .map(StoreLayout::name)
                    .filter(store -> !RowTime.isIndex(store))
                    .forEach(store -> options.custom(STORE_PREFIX + store, store));
            List<String> names = List.copyOf(names(directory, stores));
            List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
            for (String name : names) {
                descriptors.add(new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options.of(name)));
            }
            List<ColumnFamilyHandle> opened = new ArrayList<>();
            RocksDB database = RocksDB.open(options.database(), directory.toString(), descriptors, opened);
            Map<String, ColumnFamilyHandle> handles = Maps.toMap(names, name -> opened.get(names.indexOf(name)));
            return new ColumnFamilies(options, database, handles);
        } catch (Throwable e) {
            options.closeAfter(e);
            throw e;
        }
    }

    private static Set<String> names(Path directory, List<StoreLayout> stores) throws RocksDBException {
        Set<String> names = new LinkedHashSet<>();
        names.add(new String(RocksDB.DEFAULT_COLUMN_FAMILY, StandardCharsets.UTF_8));
        names.add(POSITIONS);
        stores.forEach(store -> names.add(STORE_PREFIX + store.name()));
        try (Options options = new Options()) {
            for (byte[] found : RocksDB.listColumnFamilies(options, directory.toString())) {
                names.add(new String(found, StandardCharsets.UTF_8));
            }
        }
        return names;
    }

    RocksDB database() {
        return database;
    }

    RocksDbMetrics metrics() {
        return metrics;
    }

    ColumnFamilyHandle positions() {
        return named(POSITIONS);
    }

    boolean hasStore(String name) {
        return handles.containsKey(STORE_PREFIX + name);
    }

    ColumnFamilyHandle store(String name) {
        return named(STORE_PREFIX + name);
    }

    ColumnFamilyOptions optionsOf(String store) {
        return options.of(STORE_PREFIX + store);
    }

    private ColumnFamilyHandle named(String name) {
        return Objects.requireNonNull(handles.get(name), () -> "no column family " + name);
    }

    List<ColumnFamilyHandle> all() {
        return List.copyOf(handles.values());
    }

    /** Returns false if a config setter has chosen another manager. */
    boolean isManagedBy(WriteBufferManager manager) {
        return manager.equals(options.database().writeBufferManager());
    }

    void flush(boolean waits) throws RocksDBException {
        try (FlushOptions flushing = new FlushOptions().setWaitForFlush(waits).setAllowWriteStall(true)) {
            database.flush(flushing, all());
        }
    }

    Path directory() {
        return Path.of(database.getName());
    }

    /** After a lack of space, RocksDB demands twice the input of a compaction, and a write buffer. */
    boolean hasSpaceToCompact() throws RocksDBException {
        long bufferBytes = handles.keySet().stream()
                .mapToLong(name -> options.of(name).writeBufferSize())
                .reduce(0, Math::max);
        return directory().toFile().getUsableSpace()
                >= 2 * database.getAggregatedLongProperty("rocksdb.live-sst-files-size") + bufferBytes;
    }

    /** Ends the calls that wait for a flush or a compaction. Nothing is flushed afterwards. */
    void releaseBlockedCalls() {
        for (ColumnFamilyHandle family : all()) {
            try { // a write that is only slowed down would sleep through the cancellation
                database.setOptions(
                        family,
                        MutableColumnFamilyOptions.builder()
                                .setDisableAutoCompactions(true)
                                .build());
            } catch (RocksDBException e) {
                LOG.debug("the changed options of {} cannot be saved", directory(), e);
            }
        }
        database.cancelAllBackgroundWork(false);
    }

    /** Closes the database, which loses the writes that are not flushed. */
    @Override
    public void close() {
        database.cancelAllBackgroundWork(false); // or closing would wait for a recovery from a full disk
        metrics.close();
        handles.values().forEach(ColumnFamilyHandle::close);
        database.close();
        options.close();
    }
}
