package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of a store's cached entries, packed into byte arrays, that tracks which entries are dirty (not yet
 * written to disk).
 *
 * <p>Entries are never removed one by one: a deletion is a tombstone, and {@link #copy} builds a table without the
 * unwanted entries. A sorted index is built for the first range scan, so stores that are read by key alone do not pay
 * for it.
 *
 * <p>Not thread-safe, but any number of threads may call {@link #find} while none writes.
 */
final class EntryTable {
    private static final int MIN_SLOTS = 8;

    private final EntryArena arena = new EntryArena();

    /**
     * The hash table's slots, using open addressing with linear probing. A slot holds a key's hash in its upper 32 bits
     * and the entry's address in the lower 32; 0 marks a free slot.
     */
    private long[] slots = new long[MIN_SLOTS];

    private int entries;
    private int tombstones;
    /** The total size of the current entries, excluding those superseded by a later write of the same key. */
    private long liveBytes;
    /**
     * The index of the entries in key order; null until a scan needs it. It omits tombstones, so that a store used as a
     * queue does not scan its deletions.
     */
    private @Nullable KeyOrder order;
    /** Addresses of the dirty entries, and of entries that were dirty when they were replaced. */
    private int[] dirty = new int[MIN_SLOTS];

    private int dirtyCount;
    private long dirtyBytes;
    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchedSum;

    EntryArena arena() {
        return arena;
    }

    /** Returns the address of a key's entry, which may be a tombstone; {@link EntryArena#NONE} if there is none. */
    int find(byte[] key) {
        return (int) slots[slotOf(key, KeyBytes.hash(key))];
    }

    /**
     * Pulls the entries of some hundred keys into the CPU cache. In these short loops the cache misses overlap; in separate
     * look-ups each would be waited for.
     */
    void prefetch(List<byte[]> keys) {
        int[] found = new int[keys.size()];
        int mask = slots.length - 1;
        int sum = 0;
        for (int index = 0; index < found.length; index++) {
            sum += keys.get(index).length;
        }
        for (int index = 0; index < found.length; index++) {
            found[index] = KeyBytes.hash(keys.get(index));
        }
        for (int hash : found) {
            sum += (int) slots[hash & mask];
        }
        for (int index = 0; index < found.length; index++) {
            int slot = found[index] & mask;
            while (slots[slot] != 0 && hashIn(slots[slot]) != found[index]) {
                slot = (slot + 1) & mask;
            }
            found[index] = (int) slots[slot];
        }
        arena.prefetch(found, 0, found.length);
        prefetchedSum = sum;
    }

    /** Returns the slot that holds a key, or the free slot for it. */
    private int slotOf(byte[] key, int hash) {
        int mask = slots.length - 1;
        for (int slot = hash & mask; ; slot = (slot + 1) & mask) {
            long found = slots[slot];
            if (found == 0 || (hashIn(found) == hash && arena.compareKey((int) found, key) == 0)) {
                return slot;
            }
        }
    }

    /**
     * Sets a value that has to be written to disk; null deletes the key. A key that is added and deleted between two
     * writes, as in a store that is used as a queue, never reaches the disk.
     *
     * @param isComplete whether the table is known to have an entry for the key if the disk has one
     */
    void putDirty(byte[] key, byte @Nullable [] value, boolean isComplete) {
        int hash = KeyBytes.hash(key);
        int slot = slotOf(key, hash);
        int address = (int) slots[slot];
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
        int slot = slotOf(key, hash);
        if (slots[slot] == 0) {
            insert(slot, hash, key, value);
        }
    }

    private int insert(int slot, int hash, byte[] key, byte @Nullable [] value) {
        int address = arena.append(key, value);
        if (order != null && value != null) {
            order.insert(key, address);
        }
        occupy(slot, hash, address);
        return address;
    }

    private void occupy(int slot, int hash, int address) {
        slots[slot] = ((long) hash << Integer.SIZE) | Integer.toUnsignedLong(address);
        liveBytes += arena.sizeBytes(address);
        tombstones += arena.isTombstone(address) ? 1 : 0;
        if (++entries > slots.length / 4 * 3) {
            long[] full = slots;
            slots = new long[2 * full.length];
            for (long moved : full) {
                if (moved != 0) {
                    slots[freeSlot(hashIn(moved))] = moved;
                }
            }
        }
    }

    private int freeSlot(int hash) {
        int mask = slots.length - 1;
        int slot = hash & mask;
        while (slots[slot] != 0) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private static int hashIn(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }

    private void retire(byte[] key, int address) {
        if (arena.isTombstone(address)) {
            tombstones--;
        } else if (order != null) {
            order.remove(key);
        }
        if (arena.isDirty(address)) {
            dirtyBytes -= arena.sizeBytes(address);
        }
        entries--;
        liveBytes -= arena.sizeBytes(address);
        arena.state(address, EntryArena.REPLACED);
    }

    private void markDirty(int address, byte state) {
        if (dirtyCount == dirty.length) {
            dirty = Arrays.copyOf(dirty, 2 * dirtyCount);
        }
        dirty[dirtyCount++] = address;
        dirtyBytes += arena.sizeBytes(address);
        arena.state(address, state);
    }

    EntryArena copyDirty() {
        EntryArena copy = new EntryArena();
        for (int index = 0; index < dirtyCount; index++) {
            if (arena.isDirty(dirty[index])) {
                copy.append(arena, dirty[index]);
            }
        }
        return copy;
    }

    void markClean() {
        for (int index = 0; index < dirtyCount; index++) {
            if (arena.isDirty(dirty[index])) {
                arena.state(dirty[index], EntryArena.CLEAN);
            }
        }
        dirtyCount = 0;
        dirtyBytes = 0;
    }

    /** Returns the entries that have a value, in key order. */
    KeyOrder order() {
        if (order == null) {
            KeyOrder built = new KeyOrder(arena);
            Arrays.stream(KeySort.sorted(arena))
                    .filter(address -> !arena.isTombstone(address))
                    .forEach(built::append);
            order = built;
        }
        return order;
    }

    /** Discards the sorted key index to free its memory. The next scan rebuilds it. */
    void forgetOrder() {
        order = null;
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
        EntryTable copy = new EntryTable();
        copy.slots = new long[Math.max(MIN_SLOTS, Integer.highestOneBit(entries))];
        if (order != null) {
            KeyOrder copiedOrder = copy.order();
            for (KeyRange range : ranges) {
                order.scan(range, true, address -> {
                    if (keeps.test(address)) {
                        copiedOrder.append(copy.adopt(arena, address));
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
        occupy(freeSlot(hash), hash, address);
        if (arena.isDirty(address)) {
            markDirty(address, arena.state(address));
        }
        return address;
    }

    /** Returns the number of entries that have a value. */
    int values() {
        return entries - tombstones;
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
        if (entries == 0) {
            return 0;
        }
        long indexes = (long) slots.length * Long.BYTES + (long) dirty.length * Integer.BYTES;
        return arena.bytes() + indexes + (order == null ? 0 : order.bytes());
    }
}
