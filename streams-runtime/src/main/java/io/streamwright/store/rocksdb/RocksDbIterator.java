package io.streamwright.store.rocksdb;

import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/**
 * A snapshot iterator over a range of a column family.
 *
 * <p>Owner: the thread that opened it.
 */
final class RocksDbIterator implements BytesIterator {
    private final Function<RocksDBException, RuntimeException> failures;
    private final KeyRange range;
    private final boolean forward;
    private final ReadOptions options;
    /**
     * The lower and upper key bounds of the range. RocksDB does not copy them, so they stay open until the iterator
     * closes.
     */
    private final List<Slice> bounds = new ArrayList<>();

    private final RocksIterator entries;
    /** The current key; null when exhausted. */
    private @Nullable Bytes key;

    private boolean hasGivenUp;

    /**
     * Creates an iterator, which has no entry until it is started.
     *
     * @param options selects the snapshot to read; closed with the iterator
     */
    RocksDbIterator(
            RocksDB database,
            ColumnFamilyHandle family,
            ReadOptions options,
            KeyRange range,
            boolean forward,
            Function<RocksDBException, RuntimeException> failures) {
        this.failures = failures;
        this.range = range;
        this.forward = forward;
        this.options = options;
        if (range.start() != null) {
            Slice lower = new Slice(range.start().get());
            bounds.add(lower);
            options.setIterateLowerBound(lower);
        }
        if (range.end() != null) {
            Slice upper = new Slice(range.end().get());
            bounds.add(upper);
            options.setIterateUpperBound(upper);
        }
        this.entries = database.newIterator(family, options);
    }

    /** Moves to the first entry. */
    void start() {
        if (forward) {
            entries.seekToFirst();
        } else {
            entries.seekToLast();
        }
        readKey();
    }

    /** Moves to the first entry of a remainder of the range. */
    void startIn(KeyRange rest) {
        Bytes bound = forward ? rest.start() : rest.end();
        if (bound == null) {
            start();
        } else if (forward) {
            entries.seek(bound.get());
            readKey();
        } else {
            entries.seekForPrev(bound.get());
            readKey();
            if (bound.equals(key)) {
                advance();
            }
        }
    }

    KeyRange range() {
        return range;
    }

    /** Returns whether the iterator has ended early, at more deletions than its options let it skip. */
    boolean hasGivenUp() {
        return hasGivenUp;
    }

    private void readKey() {
        if (entries.isValid()) {
            key = Bytes.wrap(entries.key());
            return;
        }
        key = null;
        try {
            entries.status();
        } catch (RocksDBException e) {
            hasGivenUp = options.maxSkippableInternalKeys() > 0
                    && e.getStatus() != null
                    && e.getStatus().getCode() == Status.Code.Incomplete;
            if (!hasGivenUp) {
                close();
                throw failures.apply(e);
            }
        }
    }

    @Override
    public boolean isValid() {
        return key != null;
    }

    @Override
    public Bytes key() {
        Bytes current = key;
        if (current == null) {
            throw new IllegalStateException("the iterator stands behind the last entry");
        }
        return current;
    }

    @Override
    public byte[] value() {
        return entries.value();
    }

    @Override
    public void advance() {
        if (forward) {
            entries.next();
        } else {
            entries.prev();
        }
        readKey();
    }

    @Override
    public void close() {
        key = null;
        entries.close();
        options.close();
        bounds.forEach(Slice::close);
    }
}
