package io.streamwright.store.memory;

/**
 * The slots of a hash table, with open addressing and linear probing. A slot holds a hash in its upper 32 bits, and in the lower a
 * reference that is not 0, such as an address in an {@link EntryArena}. A slot's number is valid until the next change.
 *
 * <p>Not thread-safe, but any number of threads may read while none writes.
 */
public final class HashSlots {
    private static final int MIN_SLOTS = 8;

    private PooledLongs slots;
    private int size;

    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchedSum;

    /** Creates slots that hold so many references without growing. */
    public HashSlots(int expectedSize) {
        slots = new PooledLongs(Math.max(MIN_SLOTS, 2 * Integer.highestOneBit(expectedSize + expectedSize / 3)));
    }

    public int size() {
        return size;
    }

    /** Returns the slot with the address of a key's entry, or the free slot for it. */
    public int slotOf(EntryArena arena, byte[] key, int hash) {
        int mask = slots.length() - 1;
        for (int slot = hash & mask; ; slot = (slot + 1) & mask) {
            long found = slots.get(slot);
            if (found == 0 || (hashIn(found) == hash && arena.compareKey((int) found, key) == 0)) {
                return slot;
            }
        }
    }

    /** Returns the first slot with a hash, or the free slot for it. */
    int slotOf(int hash) {
        int mask = slots.length() - 1;
        for (int slot = hash & mask; ; slot = (slot + 1) & mask) {
            long found = slots.get(slot);
            if (found == 0 || hashIn(found) == hash) {
                return slot;
            }
        }
    }

    int freeSlot(int hash) {
        int mask = slots.length() - 1;
        int slot = hash & mask;
        while (slots.get(slot) != 0) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    /** Returns the reference in a slot; 0 if that is free. */
    public int get(int slot) {
        return (int) slots.get(slot);
    }

    /** Fills a free slot, or replaces its reference. */
    public void set(int slot, int hash, int reference) {
        boolean wasFree = slots.get(slot) == 0;
        slots.set(slot, ((long) hash << Integer.SIZE) | Integer.toUnsignedLong(reference));
        if (wasFree && ++size > slots.length() / 4 * 3) {
            PooledLongs full = slots;
            slots = new PooledLongs(2 * full.length());
            for (int index = 0; index < full.length(); index++) {
                place(full.get(index));
            }
            full.recycle();
        }
    }

    /** Frees a slot that is in use. */
    public void remove(int slot) {
        int mask = slots.length() - 1;
        size--;
        slots.set(slot, 0);
        // A search stops at the gap, so the slots behind it are placed again.
        for (int next = (slot + 1) & mask; slots.get(next) != 0; next = (next + 1) & mask) {
            long moved = slots.get(next);
            slots.set(next, 0);
            place(moved);
        }
    }

    private void place(long content) {
        if (content != 0) {
            slots.set(freeSlot(hashIn(content)), content);
        }
    }

    private static int hashIn(long content) {
        return (int) (content >>> Integer.SIZE);
    }

    /**
     * Pulls the slots and entries for some hundred hashes into the CPU cache. In these short loops the cache misses overlap; in separate
     * look-ups each would be waited for.
     *
     * @return for each hash, the address of an entry that has it, or {@link EntryArena#NONE}
     */
    public int[] prefetch(EntryArena arena, int[] hashes) {
        int mask = slots.length() - 1;
        int sum = 0;
        for (int hash : hashes) {
            sum += get(hash & mask);
        }
        prefetchedSum = sum;
        int[] found = new int[hashes.length];
        for (int index = 0; index < found.length; index++) {
            found[index] = get(slotOf(hashes[index]));
        }
        arena.prefetch(found, 0, found.length);
        return found;
    }

    long bytes() {
        return slots.bytes();
    }

    /** Gives the memory back to the pool. Any further access to a slot throws. */
    public void recycle() {
        slots.recycle();
    }
}
