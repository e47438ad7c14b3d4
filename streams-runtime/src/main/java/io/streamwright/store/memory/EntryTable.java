package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of a store's cached entries, packed into byte arrays, that tracks which entries are dirty (not yet
 * written to disk).
 *
 * <p>Entries are never removed one by one: a deletion is a tombstone, and {@link #copy} builds a table without the
 * unwanted entries. A {@link ScanIndex} is built for the first scan, so stores that are read by key alone do not pay for it.
 *
 * <p>Not thread-safe, but any number of threads may call {@link #find} while none writes.
 */
final class EntryTable {
    private static final int MIN_DIRTY = 8;

    private final EntryArena arena;
    private final HashSlots slots;

    private int tombstones;
    /** The total size of the current entries, excluding those superseded by a later write of the same key. */
    private long liveBytes;
    /** It omits tombstones, so that a store used as a queue does not scan its deletions. */
    private final ScanIndex scans;
    /** Addresses of the dirty entries, and of entries that were dirty when they were replaced. */
    private final PooledLongs dirty = new PooledLongs(MIN_DIRTY);

    private int dirtyCount;
    private long dirtyBytes;
    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchedSum;

    EntryTable() {
        this(0, 0);
    }

    private EntryTable(int expectedEntries, long expectedBytes) {
        var entries = new EntryArena(expectedBytes);
        arena = entries;
        slots = new HashSlots(expectedEntries);
        scans = new ScanIndex(entries, address -> !entries.isTombstone(address));
    }

    EntryArena arena() {
        return arena;
    }

    /** Returns the address of a key's entry, which may be a tombstone; {@link EntryArena#NONE} if there is none. */
    int find(byte[] key) {
        return slots.get(slots.slotOf(arena, key, KeyBytes.hash(key)));
    }

    /** Pulls the entries of some hundred keys into the CPU cache. */
    void prefetch(List<byte[]> keys) {
        int sum = 0;
        for (int index = 0; index < keys.size(); index++) {
            sum += keys.get(index).length;
        }
        prefetchedSum = sum;
        var _ = slots.prefetch(arena, KeyBytes.hashes(keys));
    }

    /**
     * Sets a value that has to be written to disk; null deletes the key. A key that is added and deleted between two
     * writes, as in a store that is used as a queue, never reaches the disk.
     *
     * @param isComplete whether the table is known to have an entry for the key if the disk has one
     */
    void putDirty(byte[] key, byte @Nullable [] value, boolean isComplete) {
        int hash = KeyBytes.hash(key);
        int slot = slots.slotOf(arena, key, hash);
        int address = slots.get(slot);
        boolean isNew = isComplete && (address == EntryArena.NONE || isAbsentFromDisk(address));
        if (address == EntryArena.NONE) {
            if (isNew && value == null) {
                return;
            }
            address = insert(slot, hash, key, value);
        } else if (!arena.overwrite(address, value)) {
            boolean referenced = arena.isReferenced(address);
            retire(key, address);
            address = insert(slot, hash, key, value);
            arena.referenced(address, referenced);
        }
        if (!arena.isDirty(address) && !(isNew && value == null)) {
            markDirty(address, isNew ? EntryArena.NEW : EntryArena.DIRTY);
        }
    }

    private boolean isAbsentFromDisk(int address) {
        byte state = arena.state(address);
        return state == EntryArena.NEW || (state == EntryArena.CLEAN && arena.isTombstone(address));
    }

    /** Adds a value that was read from disk, unless the table has an entry for the key, which is at least as new. */
    void putClean(byte[] key, byte @Nullable [] value) {
        int hash = KeyBytes.hash(key);
        int slot = slots.slotOf(arena, key, hash);
        if (slots.get(slot) == EntryArena.NONE) {
            insert(slot, hash, key, value);
        }
    }

    private int insert(int slot, int hash, byte[] key, byte @Nullable [] value) {
        int address = arena.append(key, value);
        scans.added(key, address);
        occupy(slot, hash, address);
        return address;
    }

    private void occupy(int slot, int hash, int address) {
        slots.set(slot, hash, address);
        liveBytes += arena.sizeBytes(address);
        tombstones += arena.isTombstone(address) ? 1 : 0;
    }

    private void retire(byte[] key, int address) {
        if (arena.isTombstone(address)) {
            tombstones--;
        } else {
            scans.hidden(key);
        }
        if (arena.isDirty(address)) {
            dirtyBytes -= arena.sizeBytes(address);
        }

        liveBytes -= arena.sizeBytes(address);
        arena.state(address, EntryArena.REPLACED);
    }

    private void markDirty(int address, byte state) {
        if (dirtyCount == dirty.length()) {
            dirty.grow();
        }
        dirty.set(dirtyCount++, address);
        dirtyBytes += arena.sizeBytes(address);
        arena.state(address, state);
    }

    EntryArena copyDirty() {
        EntryArena copy = new EntryArena(dirtyBytes);
        for (int index = 0; index < dirtyCount; index++) {
            if (arena.isDirty((int) dirty.get(index))) {
                copy.append(arena, (int) dirty.get(index));
            }
        }
        return copy;
    }

    void markClean() {
        for (int index = 0; index < dirtyCount; index++) {
            if (arena.isDirty((int) dirty.get(index))) {
                arena.state((int) dirty.get(index), EntryArena.CLEAN);
            }
        }
        dirtyCount = 0;
        dirtyBytes = 0;
    }

    /** Returns the index of the entries that have a value. */
    ScanIndex scans() {
        return scans;
    }

    /**
     * Returns a new table with the entries whose addresses {@code keeps} accepts. If no sorted key index has been
     * built, the entries are tested oldest first.
     */
    EntryTable copy(IntPredicate keeps) {
        return copy(List.of(KeyRange.ALL), keeps);
    }

    /** Returns a table of the entries that pass a filter and lie in the given disjoint, ascending key ranges. */
    EntryTable copy(List<KeyRange> ranges, IntPredicate keeps) {
        EntryTable copy = new EntryTable(slots.size() / 2, liveBytes / 2);
        KeyOrder order = scans.isSorted() ? scans.order() : null;
        if (order != null) {
            KeyOrder copiedOrder = scans.needsOrder() ? copy.scans.order() : null;
            for (KeyRange range : ranges) {
                order.scan(range, true, address -> {
                    if (keeps.test(address)) {
                        int copied = copy.adopt(arena, address);
                        if (copiedOrder != null) {
                            copiedOrder.append(copied);
                        }
                    }
                    return true;
                });
            }
        }
        if (order == null || tombstones > 0) {
            arena.forEach(address -> {
                if ((order == null || arena.isTombstone(address))
                        && arena.isIn(address, ranges)
                        && keeps.test(address)) {
                    copy.adopt(arena, address);
                }
            });
        }
        return copy;
    }

    private int adopt(EntryArena source, int sourceAddress) {
        int address = arena.append(source, sourceAddress);
        int hash = arena.keyHash(address);
        occupy(slots.freeSlot(hash), hash, address);
        if (arena.isDirty(address)) {
            markDirty(address, arena.state(address));
        }
        return address;
    }

    /** Returns the number of entries that have a value. */
    int values() {
        return slots.size() - tombstones;
    }

    boolean hasTombstones() {
        return tombstones > 0;
    }

    long liveBytes() {
        return liveBytes;
    }

    long dirtyBytes() {
        return dirtyBytes;
    }

    /** Returns the heap that the table takes; 0 if it is empty. */
    long bytes() {
        return slots.size() == 0 ? 0 : arena.bytes() + slots.bytes() + dirty.bytes() + scans.bytes();
    }

    /** Gives the memory of all but the arena back to the pool. The table is unusable afterwards. */
    void recycleIndexes() {
        slots.recycle();
        dirty.recycle();
        scans.forget();
    }
}
