package io.streamwright.store.memory;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.topology.Prefetch;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The part of one store's committed state that is in memory.
 *
 * <p>Three rules hold:
 *
 * <ul>
 *   <li>An entry in memory is the last committed one for its key.
 *   <li>A key is <em>covered</em> if it is at or above {@code completeFrom}, or has a time after {@code completeAfterMs}. A covered
 *       key is in memory if it exists, so scans and lookups of such keys need no disk access.
 *   <li>For any other key the disk has the last committed value, once any pending range deletion or spill has reached it.
 * </ul>
 *
 * <p>Guarded by the lock of the task's storage.
 */
final class ResidentEntries {
    private static final byte[] LOWEST_KEY = {};
    private static final long NO_TIME = Long.MIN_VALUE;
    private static final int MIN_COMPACTED_BYTES = 4 << 10;
    private static final int TOUCHED_KEYS = 256;
    private static final int LOAD_ENTRIES = 512;
    private static final int LOAD_BYTES = 256 << 10;
    /**
     * The threshold that selects the eviction policy. A store with more than one range scan per this many entries since
     * its last eviction evicts its oldest rows or lowest keys, rather than its unread entries.
     */
    private static final int ENTRIES_PER_SCAN = 64;

    private final String name;

    private EntryTable table = new EntryTable();
    /** The key at and above which all of the store's entries are in memory; null while no such key is known. */
    private byte @Nullable [] completeFrom;

    /** The time after which all windows are in memory. The keys of a segment are in no order of time, and it can be hours long. */
    private long completeAfterMs = Long.MAX_VALUE;

    /** How far before its end a key has its time. A shorter key has none. */
    private int suffixBytes = Integer.MAX_VALUE;

    private OptionalLong position;
    private @Nullable Checkpoint checkpoint;
    private boolean isDirty;
    /**
     * The key range that commits have deleted in memory but not yet on disk; null if there is none. The next disk write
     * deletes it before writing the changed entries.
     */
    private @Nullable KeyRange dropped;

    // The scans since the last eviction, and the latest time at which one began.
    private long scans;
    private long coveredScans;
    private long scannedFromMs = NO_TIME;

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

    /** Returns whether all existing keys from a key upwards are in memory; null stands for the lowest key. */
    boolean isCompleteFrom(@Nullable Bytes key) {
        return completeFrom != null
                && (completeFrom.length == 0 || (key != null && Arrays.compareUnsigned(completeFrom, key.get()) <= 0));
    }

    /** Returns whether a key is in memory if it exists. */
    boolean covers(byte[] key) {
        return (completeFrom != null && Arrays.compareUnsigned(completeFrom, key) <= 0)
                || (key.length >= suffixBytes && KeyBytes.longAt(key, key.length - suffixBytes) > completeAfterMs);
    }

    /** See {@link CommittedStore#noteNewest}. Any later row comes through memory. */
    void noteNewest(long newestMs, int newSuffixBytes) {
        suffixBytes = newSuffixBytes;
        completeAfterMs = Math.min(completeAfterMs, newestMs);
    }

    private long timeOf(int address) {
        EntryArena arena = table.arena();
        return arena.keyLength(address) < suffixBytes ? NO_TIME : arena.longInKey(address, suffixBytes);
    }

    /** Counts a scan of the rows from a time on, and returns whether they are all in memory. */
    boolean startScan(KeyRange range, long fromMs) {
        boolean isCovered = fromMs > completeAfterMs || isCompleteFrom(range.start());
        scans++;
        coveredScans += isCovered ? 1 : 0;
        scannedFromMs = Math.max(scannedFromMs, fromMs);
        return isCovered;
    }

    /** Returns whether all entries are in memory. Safe without the lock, though the result may be stale. */
    boolean isComplete() {
        byte[] from = completeFrom;
        return from != null && from.length == 0;
    }

    /**
     * Passes the address of each entry in a range to {@code visitor} until it returns false, and returns whether it
     * accepted them all. Call {@link #startScan} first.
     */
    boolean scan(KeyRange range, boolean forward, IntPredicate visitor) {

        return table.order().scan(range, forward, visitor);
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
        int next = 0;
        for (List<byte[]> keys : Lists.partition(changes.keys(), TOUCHED_KEYS)) {
            if (keys.size() >= Prefetch.MIN_BATCH) {
                table.prefetch(keys);
            }
            for (byte[] key : keys) {
                table.putDirty(key, changes.values().get(next++), covers(key));
            }
        }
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
        replaceTable(table.copy(kept, address -> !isRedundantTombstone(address)));
    }

    private void replaceTable(EntryTable copy) {
        EntryArena former = table.arena();
        table = copy;
        former.recycle();
    }

    /** Being covered by time is not enough: {@link #loadMore} could read the row while its deletion is on the way to disk. */
    private boolean isRedundantTombstone(int address) {
        EntryArena arena = table.arena();
        return arena.isTombstone(address) && arena.state(address) == EntryArena.CLEAN && isInCompleteRange(address);
    }

    private boolean isInCompleteRange(int address) {
        return completeFrom != null && table.arena().compareKey(address, completeFrom) >= 0;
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
        clear(position);
        markClean();
        return update;
    }

    private Unwritten dirtyIn(EntryArena arena) {
        StoreUpdate.Changes changes = receiver -> {
            int[] sorted = KeySort.sorted(arena);
            for (int start = 0; start < sorted.length; start += TOUCHED_KEYS) {
                int end = Math.min(sorted.length, start + TOUCHED_KEYS);
                arena.prefetch(sorted, start, end);
                for (int index = start; index < end; index++) {
                    if (arena.isDirty(sorted[index])) {
                        receiver.accept(Bytes.wrap(arena.key(sorted[index])), arena.value(sorted[index]));
                    }
                }
            }
        };
        return new Unwritten(
                new StoreUpdate(name, position.orElseThrow(), Optional.ofNullable(dropped), changes, checkpoint),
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
        KeyRange missing = new KeyRange(null, completeFrom == null ? null : Bytes.wrap(completeFrom));
        long maxBytes = table.liveBytes() + LOAD_BYTES;
        try (BytesIterator entries = disk.iterate(missing, false)) {
            for (int count = 0; entries.isValid(); entries.advance()) {
                if (count++ == LOAD_ENTRIES || table.liveBytes() > maxBytes) {
                    return;
                }
                table.putClean(entries.key().get(), entries.value());
                completeFrom = entries.key().get();
            }
        }
        completeFrom = LOWEST_KEY;
    }

    /** Evicts clean entries to free up to half of this store's memory. No batch may be on its way to disk. */
    void evict() {
        long keptBytes = table.arena().bytes() / 2;
        // Small tables consist mostly of unused space. Freeing at least one entry guarantees progress.
        long excessBytes = Math.max(1, table.liveBytes() - keptBytes);
        boolean isScannedByTime = scannedFromMs != NO_TIME && scans * ENTRIES_PER_SCAN > table.values();
        long oldMs = isScannedByTime ? timeOfOldest(beyondTombstones(excessBytes)) : Long.MAX_VALUE;
        if (oldMs < scannedFromMs) {
            evictInKeyOrder(excessBytes, address -> timeOf(address) != NO_TIME && timeOf(address) <= oldMs);
        } else if (coveredScans * ENTRIES_PER_SCAN > table.values()) {
            evictInKeyOrder(excessBytes, any -> true);
        } else {
            evictUnreferenced(excessBytes);
        }
        scans = 0;
        coveredScans = 0;
        scannedFromMs = NO_TIME;
    }

    /**
     * Frees {@code excessBytes} by evicting all tombstones and then the lowest keys among those that may go. This keeps the rest
     * contiguous, since a scan cannot use a range with gaps.
     */
    private void evictInKeyOrder(long excessBytes, IntPredicate mayGo) {
        EntryArena arena = table.arena();
        Victims victims = new Victims(beyondTombstones(excessBytes));
        table.order();
        replaceTable(table.copy(address -> arena.isDirty(address)
                || (!arena.isTombstone(address) && !(mayGo.test(address) && victims.take(address)))));
    }

    private long beyondTombstones(long excessBytes) {
        EntryArena arena = table.arena();
        return excessBytes - bytesOf(address -> arena.isTombstone(address) && !arena.isDirty(address));
    }

    /** Returns the time up to which the clean rows take about so many bytes; {@link Long#MAX_VALUE} if there are none. */
    private long timeOfOldest(long bytes) {
        EntryArena arena = table.arena();
        IntPredicate isCleanRow =
                address -> !arena.isDirty(address) && !arena.isTombstone(address) && timeOf(address) != NO_TIME;
        LongStream.Builder all = LongStream.builder();
        arena.forEach(address -> {
            if (isCleanRow.test(address)) {
                all.add(timeOf(address));
            }
        });
        long[] times = all.build().sorted().toArray();
        return times.length == 0
                ? Long.MAX_VALUE
                : times[(int) Longs.constrainToRange(times.length * bytes / bytesOf(isCleanRow), 0, times.length - 1)];
    }

    /**
     * Frees {@code excessBytes} with a second-chance policy: the oldest entries that were not read since the last
     * eviction are evicted first.
     */
    private void evictUnreferenced(long excessBytes) {
        EntryArena arena = table.arena();
        long remainingBytes = excessBytes - bytesOf(this::isRedundantTombstone);
        long coldBytes = bytesOf(
                address -> !arena.isReferenced(address) && !arena.isDirty(address) && !isRedundantTombstone(address));
        Victims cold = new Victims(remainingBytes);
        Victims hot = new Victims(remainingBytes - coldBytes);
        table.forgetOrder();
        replaceTable(table.copy(address -> {
            Victims victims = arena.isReferenced(address) ? hot : cold;
            arena.referenced(address, false);
            return arena.isDirty(address) || (!isRedundantTombstone(address) && !victims.take(address));
        }));
    }

    private long bytesOf(IntPredicate counted) {
        EntryArena arena = table.arena();
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        arena.forEach(address -> sizes.accept(counted.test(address) ? arena.sizeBytes(address) : 0));
        return sizes.getSum();
    }

    /** Forgets all entries. None may be dirty, unless the store on disk is closed. */
    void clear(OptionalLong diskPosition) {
        table = new EntryTable();
        completeFrom = null;
        completeAfterMs = Long.MAX_VALUE;
        position = diskPosition;
        checkpoint = null;
    }

    /** An update for the disk, with the arena that it reads. */
    record Unwritten(StoreUpdate update, EntryArena arena) {}

    /**
     * Selects entries for eviction up to a number of bytes, which are then no longer covered.
     */
    private final class Victims {
        private long wantedBytes;

        Victims(long wantedBytes) {
            this.wantedBytes = wantedBytes;
        }

        boolean take(int address) {
            if (wantedBytes <= 0) {
                return false;
            }
            wantedBytes -= table.arena().sizeBytes(address);
            completeAfterMs = Math.max(completeAfterMs, timeOf(address));
            if (isInCompleteRange(address)) {
                byte[] key = table.arena().key(address);
                completeFrom = Arrays.copyOf(key, key.length + 1);
            }
            return true;
        }
    }
}
