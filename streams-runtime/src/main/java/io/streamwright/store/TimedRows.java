package io.streamwright.store;

import io.streamwright.loop.Heartbeat;
import io.streamwright.loop.Owner;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.RowTime;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.view.CurrentRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A timestamped store with a secondary index on the timestamps.
 *
 * <p>The index is a separate, unlogged store with one empty entry per row. Transactions, commits and restores write it
 * together with the rows and at the same position, so it stays consistent across crashes. If the positions differ on
 * opening, or the store is unlogged and has none, the application may have run without the index, which is then
 * rebuilt.
 *
 * <p>Confined to the task's thread.
 */
final class TimedRows extends TransactionalStore {
    private static final byte[] NOTHING = {};
    private static final int REBUILD_BATCH = 10_000;
    /** The lowest timestamp. Rows without one have -1, and are never listed. */
    private static final long EPOCH = 0;

    private final String name;
    private final String index;
    private final ValueLayout values;
    private final CommittedStorage storage;
    private final TransactionalStore times;
    /** A lower bound for the timestamps of the rows that have one. */
    private long earliestMs = EPOCH;

    private TimedRows(
            String name,
            ValueLayout values,
            Owner owner,
            CommittedStorage storage,
            CurrentRecord current,
            SpillArea spills,
            Supplier<Map<TopicPartition, Long>> consumed) {
        super(name, owner, storage.store(name), current, spills, consumed);
        this.name = name;
        this.values = values;
        this.index = RowTime.indexOf(name);
        this.storage = storage;
        this.times = new TransactionalStore(index, owner, storage.store(index), current, spills, consumed);
    }

    /**
     * Opens a timestamped store and its index by timestamp, rebuilding the index if necessary.
     *
     * @param values the format of the stored values, which must include timestamps
     * @param owner checks that only the task's thread uses the store
     * @param consumed supplies the task's committed input offsets
     */
    static TimedRows open(
            String name,
            ValueLayout values,
            Owner owner,
            CommittedStorage storage,
            CurrentRecord current,
            SpillArea spills,
            Supplier<Map<TopicPartition, Long>> consumed) {
        TimedRows rows = new TimedRows(name, values, owner, storage, current, spills, consumed);
        OptionalLong position = storage.position(name);
        boolean isLogged = position.isPresent() && position.getAsLong() != StoreUpdate.NO_POSITION;
        if (position.isPresent() && !(isLogged && position.equals(storage.position(rows.index)))) {
            rows.rebuild(position.getAsLong());
        }
        return rows;
    }

    private void rebuild(long position) {
        storage.reset(index);
        try (BytesIterator row = storage.store(name).iterate(KeyRange.ALL, true)) {
            while (row.isValid()) {
                List<Bytes> entries = new ArrayList<>();
                while (row.isValid() && entries.size() < REBUILD_BATCH) {
                    entries.add(RowTime.of(values.timeOf(row.value()), row.key()));
                    row.advance();
                }
                write(entries, StoreUpdate.NO_POSITION);
                Heartbeat.beat();
            }
        }
        write(List.of(), position); // the position marks the index as complete
    }

    private void write(List<Bytes> entries, long position) {
        storage.write(List.of(new StoreUpdate(
                index, position, receiver -> entries.forEach(entry -> receiver.accept(entry, NOTHING)))));
    }

    @Override
    boolean keepsDerivedData() {
        return true;
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value, Header[] headersOfDeletion) {
        byte[] before = get(key);
        super.put(key, value, headersOfDeletion);
        if (before != null) {
            times.put(RowTime.of(values.timeOf(before), key), null);
        }
        if (value != null) {
            long timeMs = values.timeOf(value);
            times.put(RowTime.of(timeMs, key), NOTHING);
            earliestMs = Math.min(earliestMs, Math.max(EPOCH, timeMs));
        }
    }

    /** Returns up to {@code maxKeys} keys with timestamps at or before {@code timeMs}, oldest first. */
    List<Bytes> keysNotAfter(long timeMs, int maxKeys) {
        if (earliestMs > timeMs) {
            return List.of();
        }
        List<Bytes> keys = new ArrayList<>();
        // Starting at earliestMs avoids scanning older tombstones again.
        try (MergedIterator entries = times.iterate(RowTime.between(earliestMs, timeMs), true)) {
            if (entries.isValid()) {
                earliestMs = RowTime.timeOf(entries.key());
            }
            while (entries.isValid() && keys.size() < maxKeys) {
                keys.add(RowTime.keyOf(entries.key()));
                entries.advance();
            }
        }
        if (keys.isEmpty() && timeMs < Long.MAX_VALUE) {
            earliestMs = times.lowerBound(RowTime.between(timeMs + 1, Long.MAX_VALUE))
                    .map(RowTime::timeOf)
                    .orElse(Long.MAX_VALUE);
        }
        return Collections.unmodifiableList(keys);
    }

    @Override
    List<String> parts() {
        return List.of(index, name);
    }

    @Override
    List<StoreUpdate> committing(StoreUpdate rows) {
        Overlay changes = times.committing();
        StoreUpdate.Changes entries = changes == null ? _ -> {} : changes.changesOutside(List.of());
        return List.of(rows, new StoreUpdate(index, rows.position(), entries));
    }

    @Override
    List<StoreUpdate> restoring(StoreUpdate rows) {
        return List.of(rows, new StoreUpdate(index, rows.position(), receiver -> restore(rows.changes(), receiver)));
    }

    private void restore(StoreUpdate.Changes rows, StoreUpdate.Receiver receiver) {
        Map<Bytes, Long> timesBefore = new HashMap<>();
        rows.forEach((key, value) -> {
            Long before = timesBefore.containsKey(key) ? timesBefore.get(key) : timeOf(committedValue(key));
            Long after = timeOf(value);
            if (before != null) {
                receiver.accept(RowTime.of(before, key), null);
            }
            if (after != null) {
                receiver.accept(RowTime.of(after, key), NOTHING);
            }
            timesBefore.put(key, after);
        });
    }

    private @Nullable Long timeOf(byte @Nullable [] value) {
        return value == null ? null : values.timeOf(value);
    }

    @Override
    public long uncommittedBytes() {
        return super.uncommittedBytes() + times.uncommittedBytes();
    }

    @Override
    void freeze() {
        super.freeze();
        times.freeze();
    }

    @Override
    void seal() {
        super.seal();
        times.seal();
    }

    @Override
    void beforeWrite() {
        super.beforeWrite();
        times.beforeWrite();
    }

    @Override
    void afterCommit() {
        super.afterCommit();
        times.afterCommit();
    }

    @Override
    void afterRestore() {
        super.afterRestore();
        earliestMs = EPOCH;
    }

    @Override
    void rollback() {
        super.rollback();
        times.rollback();
        earliestMs = EPOCH;
    }

    @Override
    void close(TaskId task) {
        super.close(task);
        times.close(task);
    }
}
