package io.streamwright.store.rocksdb;

import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.KeyRange;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * A snapshot of a column family, which can be read while another thread writes.
 *
 * <p>Owner: the thread that took it. Using it after the database is closed would crash the JVM.
 */
final class RocksDbSnapshot implements CommittedSnapshot {
    private final RocksDbStore store;
    private final RocksDB database;
    private final long gapsVersion;
    private final Snapshot snapshot;
    private final ReadOptions asOfIt;

    RocksDbSnapshot(RocksDbStore store, RocksDB database) {
        this.store = store;
        this.database = database;
        this.gapsVersion = store.gaps().version();
        this.snapshot = database.getSnapshot();
        this.asOfIt = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        store.compaction().read(1);
        try {
            return database.get(store.family(), asOfIt, key.get());
        } catch (RocksDBException e) {
            throw store.failed("read", e);
        }
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        return GapSkippingIterator.open(store, new ReadOptions().setSnapshot(snapshot), gapsVersion, range, forward);
    }

    @Override
    public long approximateEntries() {
        return store.approximateEntries();
    }

    @Override
    public void close() {
        asOfIt.close();
        database.releaseSnapshot(snapshot);
    }
}
