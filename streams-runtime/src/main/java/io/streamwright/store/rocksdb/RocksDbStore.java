package io.streamwright.store.rocksdb;

import com.google.common.collect.Lists;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The committed entries of one store: a column family.
 *
 * <p>Written by one thread at a time. Query threads read it too.
 */
final class RocksDbStore implements CommittedStore {
    /** The size of the values after which a batch of lookups ends. */
    private static final long MAX_BATCH_BYTES = 2 << 20;

    private static final byte[] UNREAD = new byte[0];

    private final String name;
    private final RocksDB database;
    private final ColumnFamilyHandle family;
    private final RocksDbMetrics metrics;
    private final DeferredCompaction compaction;
    private final WriteThrottle throttle;
    private final KeyGaps gaps = new KeyGaps(KeyGaps.Budget.PROCESS);
    private final LongAdder bytesRead = new LongAdder();

    private long bytesWritten;

    RocksDbStore(String name, ColumnFamilies families) {
        this.name = name;
        this.database = families.database();
        this.family = families.store(name);
        this.metrics = families.metrics();
        this.compaction = new DeferredCompaction(database, family, families.optionsOf(name));
        this.throttle = new WriteThrottle(database, family, families.optionsOf(name));
    }

    DeferredCompaction compaction() {
        return compaction;
    }

    /** Returns the gaps, which must be told of each write. */
    KeyGaps gaps() {
        return gaps;
    }

    /** Returns how long a batch must wait, so that compaction keeps up. */
    long pauseMs(long batchBytes) throws RocksDBException {
        return throttle.pauseMs(batchBytes, compaction.waitingFiles());
    }

    void publishMetrics(MetricGroup state) {
        state.totalAndRate("bytes-written", "bytes of keys and values written to RocksDB", () -> bytesWritten);
        state.totalAndRate("bytes-read", "bytes of values looked up in RocksDB", bytesRead::sum);
        metrics.publish(family, state);
    }

    /** Leaves this store's part of the shared limits to the others. */
    void release() {
        compaction.close();
        gaps.clear();
    }

    /** Passes on the rows of an update that is being written, and tells the gaps, the metrics and the compaction of them. */
    void passRows(StoreUpdate update, StoreUpdate.Receiver target) {
        var rows = new NotedRows(target);
        update.changes().forEach(rows);
        compaction.written(rows.added, rows.all - rows.added, update.dropped().isPresent());
    }

    ColumnFamilyHandle family() {
        return family;
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        compaction.read(1);
        try {
            byte[] value = database.get(family, key.get());
            if (value != null) {
                bytesRead.add(value.length);
            }
            return value;
        } catch (RocksDBException e) {
            throw failed("read", e);
        }
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        return GapSkippingIterator.open(this, new ReadOptions(), gaps.version(), range, forward);
    }

    RocksDbIterator newIterator(ReadOptions options, KeyRange range, boolean forward) {
        return new RocksDbIterator(database, family, options, range, forward, cause -> failed("iterate", cause));
    }

    @Override
    public long approximateEntries() {
        return metrics.property(family, "estimate-num-keys");
    }

    boolean isEmpty() {
        try (BytesIterator all = iterate(KeyRange.ALL, true)) {
            return !all.isValid();
        }
    }

    /** Returns true: a RocksDB iterator does not see writes made after it was opened. */
    @Override
    public boolean hasSnapshotIterators() {
        return true;
    }

    @Override
    public List<byte @Nullable []> getAll(List<Bytes> keys) {
        compaction.read(keys.size());
        var spareBytes = new AtomicLong(MAX_BATCH_BYTES); // shared by the threads that read
        List<byte @Nullable []> values =
                ParallelReads.PROCESS.<Bytes, byte @Nullable []>read(keys, slice -> multiGet(slice, spareBytes));
        int firstUnread = values.indexOf(UNREAD);
        return firstUnread < 0 ? values : values.subList(0, firstUnread);
    }

    private List<byte @Nullable []> multiGet(List<Bytes> keys, AtomicLong spareBytes) {
        long maxBytes = spareBytes.get();
        if (maxBytes <= 0) {
            return Collections.<byte @Nullable []>nCopies(keys.size(), UNREAD);
        }
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        try (var options = new ReadOptions()) {
            values.addAll(database.multiGetAsList(
                    options.setValueSizeSoftLimit(maxBytes),
                    Collections.nCopies(keys.size(), family),
                    Lists.transform(keys, Bytes::get)));
        } catch (RocksDBException e) {
            throw failed("read", e);
        }
        long bytes = 0;
        for (byte[] value : values) {
            bytes += value == null ? 0 : value.length;
        }
        bytesRead.add(bytes);
        boolean isFull = spareBytes.addAndGet(-bytes) <= 0;
        for (int index = 0; index < keys.size(); index++) {
            // The Java binding returns null for a failed read too. A single read tells that apart from an absent key.
            if (values.get(index) == null) {
                values.set(index, isFull ? UNREAD : get(keys.get(index)));
            }
        }
        return values;
    }

    @Override
    public CommittedSnapshot snapshot() {
        return new RocksDbSnapshot(this, database);
    }

    ProcessorStateException failed(String action, RocksDBException cause) {
        return new ProcessorStateException(
                "store " + name + " in " + database.getName() + ": cannot " + action + ": " + cause.getMessage(),
                cause);
    }

    private final class NotedRows implements StoreUpdate.Receiver {
        private final StoreUpdate.Receiver target;
        private long all;
        private long added;

        NotedRows(StoreUpdate.Receiver target) {
            this.target = target;
        }

        @Override
        public void acceptNew(Bytes key, byte @Nullable [] value) {
            added++;
            accept(key, value);
        }

        @Override
        public void accept(Bytes key, byte @Nullable [] value) {
            all++;
            bytesWritten += key.get().length + (value == null ? 0 : value.length);
            if (value != null) {
                gaps.put(key);
            }
            target.accept(key, value);
        }
    }
}
