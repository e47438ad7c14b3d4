package io.streamwright.store;

import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.KeyRange;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Shows a query the entries of a store as they are after the commit in flight.
 *
 * @param release gives up the writes when the snapshot is closed
 */
record SnapshotAfterWrites(CommittedSnapshot before, Writes writes, Runnable release) implements CommittedSnapshot {
    @Override
    public byte @Nullable [] get(Bytes key) {
        Change write = writes.find(key);
        return write == null ? before.get(key) : write.value();
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        return writes.over(before.iterate(range, forward), range, forward);
    }

    @Override
    public long approximateEntries() {
        var count = new AtomicLong(before.approximateEntries());
        writes.forEachChange(write -> count.addAndGet(write.addedEntries(before.get(write.key()))));
        return Math.max(0, count.get());
    }

    @Override
    public void close() {
        before.close();
        release.run();
    }

    /** The last write of each key, on the heap or on disk. */
    interface Writes {
        /** Returns the write of a key; null if there is none. */
        @Nullable
        Change find(Bytes key);

        /** Returns the entries of a range as they are after these writes. Closing the result closes {@code before}. */
        BytesIterator over(BytesIterator before, KeyRange range, boolean forward);

        void forEachChange(Consumer<Change> action);
    }
}
