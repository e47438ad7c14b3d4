package io.streamwright.store.rocksdb;

import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.KeyRange;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/**
 * Scans the stretches between a store's {@link KeyGaps}, each with an iterator of its own, which gives up at a run of deletions. Such a
 * run is passed once, and becomes a gap.
 *
 * <p>Those iterators read the store as it is when they are opened. So after a write, the scan continues with an iterator that was opened
 * at its start. A snapshot would do too, but releasing one makes RocksDB compact its oldest files.
 *
 * <p>Owner: the thread that opened it.
 */
final class GapSkippingIterator implements BytesIterator {
    /** About as many deletions as RocksDB passes in the time that it takes to note a gap. */
    static final int MAX_DELETIONS = 128;

    private static final int UNLIMITED = 0;

    private final RocksDbStore store;
    private final RocksDbIterator whole;
    private final long version;
    private final KeyRange range;
    private final boolean forward;

    /** The iterator of the current stretch, or the one of the whole range. */
    private RocksDbIterator current;

    private boolean isLimited;

    /** A copy of the current key, since the caller may change the array. */
    private Bytes lastKey = Bytes.wrap(Bytes.EMPTY);

    private GapSkippingIterator(
            RocksDbStore store, RocksDbIterator whole, long version, KeyRange range, boolean forward) {
        this.store = store;
        this.whole = whole;
        this.version = version;
        this.range = range;
        this.forward = forward;
        this.current = whole;
    }

    /**
     * Opens a scan at its first entry.
     *
     * @param options selects the snapshot to read; closed with the iterator
     * @param version that of the gaps, from before the snapshot was taken
     */
    static BytesIterator open(RocksDbStore store, ReadOptions options, long version, KeyRange range, boolean forward) {
        store.compaction().read(1);
        RocksDbIterator whole = store.newIterator(options, range, forward);
        var own = new KeyRange(
                range.start() == null ? Bytes.wrap(Bytes.EMPTY) : copyOf(range.start()),
                range.end() == null ? null : copyOf(range.end()));
        if (!store.gaps().isAt(version) || !store.gaps().shouldGuide(own)) {
            whole.start();
            return whole;
        }
        var scan = new GapSkippingIterator(store, whole, version, own, forward);
        try {
            scan.find(own, own, false);
        } catch (RuntimeException failure) {
            scan.close();
            throw failure;
        }
        return scan;
    }

    /**
     * Moves to the first entry of the rest of the range.
     *
     * @param unsearched the part of the rest that may have one
     * @param startsWithRun whether that part is known to start with many deletions
     */
    private void find(KeyRange rest, @Nullable KeyRange unsearched, boolean startsWithRun) {
        KeyGaps gaps = store.gaps();
        boolean hasRun = startsWithRun;
        closeStretch();
        for (KeyRange left = unsearched; left != null && !current.isValid(); ) {
            KeyRange stretch = gaps.firstStretch(left, forward);
            if (stretch == null) {
                break;
            }
            closeStretch();
            isLimited = !hasRun;
            current = store.newIterator(
                    new ReadOptions().setMaxSkippableInternalKeys(isLimited ? MAX_DELETIONS : UNLIMITED),
                    stretch,
                    forward);
            current.start();
            hasRun |= current.hasGivenUp();
            left = current.hasGivenUp() ? left : KeyGaps.beyond(left, stretch, forward);
        }
        if (!gaps.isAt(version)) {
            closeStretch();
            whole.startIn(rest);
        } else if (current.isValid()) {
            lastKey = copyOf(current.key());
            gaps.foundEmpty(rest.beyond(lastKey, !forward), version, hasRun);
        } else {
            gaps.foundEmpty(rest, version, hasRun);
        }
    }

    private void closeStretch() {
        if (current != whole) {
            current.close();
            current = whole;
        }
    }

    private static Bytes copyOf(Bytes key) {
        return Bytes.wrap(key.get().clone());
    }

    @Override
    public boolean isValid() {
        return current.isValid();
    }

    @Override
    public Bytes key() {
        return current.key();
    }

    @Override
    public byte[] value() {
        return current.value();
    }

    @Override
    public void advance() {
        if (current == whole) {
            whole.advance();
        } else if (isLimited) {
            advanceInStretch();
        } else {
            KeyRange rest = range.beyond(lastKey, forward);
            find(rest, rest, false);
        }
    }

    private void advanceInStretch() {
        current.advance();
        if (current.isValid()) {
            lastKey = copyOf(current.key());
            return;
        }
        KeyRange rest = range.beyond(lastKey, forward);
        boolean isAtRun = current.hasGivenUp();
        find(rest, isAtRun ? rest : KeyGaps.beyond(rest, current.range(), forward), isAtRun);
    }

    @Override
    public void close() {
        closeStretch();
        whole.close();
    }
}
