package io.streamwright.store.memory;

import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.topology.Prefetch;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The part of one store's committed state that is in memory.
 *
 * <p>Three rules hold:
 *
 * <ul>
 *   <li>An entry in memory is the last committed one for its key.
 *   <li>A key within the {@link Coverage} is in memory if it exists.
 *   <li>For any other key the disk has the last committed value, once any pending range deletion or spill has reached it.
 * </ul>
 *
 * <p>Guarded by the lock of the task's storage.
 */
final class ResidentEntries {
    private static final byte[] LOWEST_KEY = {};

    private static final int MIN_COMPACTED_BYTES = 4 << 10;
    private static final int TOUCHED_KEYS = 256;
    private static final int LOAD_ENTRIES = 512;
    private static final int LOAD_BYTES = 256 << 10;
    final Coverage coverage = new Coverage();

    private final String name;

    private EntryTable table = new EntryTable();

    private OptionalLong position;
    private @Nullable Checkpoint checkpoint;
    private boolean isDirty;
    /**
     * The key range that commits have deleted in memory but not yet on disk; null if there is none. The next disk write
     * deletes it before writing the changed entries.
     */
    private @Nullable KeyRange dropped;

    private Eviction.Scans scans = new Eviction.Scans();

    ResidentEntries(String name, OptionalLong position) {
        this.name = name;
        this.position = position;
    }

    EntryTable table() {
        return table;
    }

    OptionalLong position() {
        return position;
    }

    /** Returns whether a commit was applied since the last {@link #markClean}. */
    boolean isDirty() {
        return isDirty;
    }

    /** Counts a scan of the rows from a time on, and returns whether they are all in memory. */
    boolean startScan(KeyRange range, long fromMs) {
        boolean isCovered = coverage.covers(range, fromMs);
        scans.count(fromMs, isCovered);
        return isCovered;
    }

    /**
     * Passes the address of each entry in a range to {@code visitor} until it returns false, and returns whether it
     * accepted them all. Call {@link #startScan} first.
     */
    boolean scan(KeyRange range, @Nullable KeyWindows windows, boolean forward, IntPredicate visitor) {
        return table.scans().scan(range, windows, forward, visitor);
    }

    /**
     * Returns whether {@code range} can be deleted without first writing to disk. A disk write deletes only one range
     * per store, so {@code range} must enclose any range whose deletion is still pending.
     */
    boolean canDrop(KeyRange range) {
        return dropped == null || range.encloses(dropped);
    }

    /** Applies a commit's changes and changelog offset in memory, and marks them to be written to disk. */
    void apply(CommitChanges changes) {
        StoreUpdate update = changes.update();
        update.dropped().ifPresent(range -> {
            compact(range.complement());
            dropped = range;
        });
        changes.forEachBatch((keys, values) -> {
            if (keys.size() >= Prefetch.MIN_BATCH) {
                table.prefetch(keys);
            }
            for (int index = 0; index < keys.size(); index++) {
                table.putDirty(keys.get(index), values.get(index), coverage.covers(keys.get(index)));
            }
        });
        position = OptionalLong.of(update.position());
        checkpoint = update.checkpoint() == null ? checkpoint : update.checkpoint();
        isDirty = true;
        if (table.arena().bytes() > Math.max(MIN_COMPACTED_BYTES, 2 * table.liveBytes())) {
            compact(List.of(KeyRange.ALL));
        }
    }

    /**
     * Frees the memory of overwritten entries, of tombstones that are no longer needed, and of all entries outside the
     * key ranges {@code kept}.
     */
    private void compact(List<KeyRange> kept) {
        replaceTable(table.copy(kept, address -> !coverage.isRedundantTombstone(table.arena(), address)));
    }

    private void replaceTable(EntryTable copy) {
        EntryTable former = table;
        table = copy;
        former.recycleIndexes();
        former.arena().recycle();
    }

    /**
     * Copies the committed changes that are not on disk yet into one update. Sorting them by key is left to the thread
     * that writes the update.
     */
    Unwritten copyDirty() {
        return dirtyIn(table.copyDirty());
    }

    /** Like {@link #copyDirty}, but forgets all entries instead of copying any. */
    Unwritten takeAll() {
        Unwritten update = dirtyIn(table.arena());
        table.recycleIndexes();
        clear(position);
        markClean();
        return update;
    }

    private Unwritten dirtyIn(EntryArena arena) {
        StoreUpdate.Changes inKeyOrder = receiver -> {
            int[] sorted = KeySort.sorted(arena);
            for (int start = 0; start < sorted.length; start += TOUCHED_KEYS) {
                int end = Math.min(sorted.length, start + TOUCHED_KEYS);
                arena.prefetch(sorted, start, end);
                for (int index = start; index < end; index++) {
                    int address = sorted[index];
                    if (arena.state(address) == EntryArena.NEW) {
                        receiver.acceptNew(Bytes.wrap(arena.key(address)), arena.value(address));
                    } else if (arena.isDirty(address)) {
                        receiver.accept(Bytes.wrap(arena.key(address)), arena.value(address));
                    }
                }
            }
        };
        return new Unwritten(
                new StoreUpdate(
                        name,
                        position.orElseThrow(),
                        Optional.ofNullable(dropped),
                        new StoreUpdate.Sorted(inKeyOrder, table.dirtyBytes()),
                        checkpoint),
                arena);
    }

    void markClean() {
        table.markClean();
        dropped = null;
        isDirty = false;
    }

    /**
     * Loads a few hundred entries from disk, extending downwards the key range that is entirely in memory. Pending
     * range deletions must have been written to disk.
     */
    void loadMore(CommittedStore disk) {

        long maxBytes = table.liveBytes() + LOAD_BYTES;
        try (BytesIterator entries = disk.iterate(coverage.missing(), false)) {
            for (int count = 0; entries.isValid(); entries.advance()) {
                if (count++ == LOAD_ENTRIES || table.liveBytes() > maxBytes) {
                    return;
                }
                table.putClean(entries.key().get(), entries.value());
                coverage.loadedFrom(entries.key().get());
            }
        }
        coverage.loadedFrom(LOWEST_KEY);
    }

    /** Evicts clean entries to free up to half of this store's memory. No batch may be on its way to disk. */
    void evict() {
        replaceTable(new Eviction(table, coverage).halve(scans));
        scans = new Eviction.Scans();
    }

    /** Forgets all entries. None may be dirty, unless the store on disk is closed. */
    void clear(OptionalLong diskPosition) {
        table = new EntryTable();
        coverage.clear();
        position = diskPosition;
        checkpoint = null;
    }

    /** An update for the disk, with the arena that it reads. */
    record Unwritten(StoreUpdate update, EntryArena arena) {}
}
