package io.streamwright.topology;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A hash table for the serialized keys that one transaction writes, which lists its entries in the order of their last writes.
 * Only an {@link UndoLog} removes entries.
 *
 * <p>The hash index and the order are kept in arrays of numbers. A linked hash map would cost a cache miss for each
 * neighbour that a write relinks, and one more for each colliding entry, even when the key is absent.
 *
 * <p>Not thread-safe.
 *
 * @param <E> the entries
 */
public final class WriteOrderTable<E extends WriteOrderTable.Entry> {
    private static final int MIN_ENTRIES = 8;
    private static final int ENTRIES_PER_PREFETCH = 128;

    /**
     * Open addressing with linear probing, at most half full. A slot has a hash in its upper 32 bits and the entry's id
     * plus one in the lower; 0 marks a free slot.
     */
    private long[] slots;

    /** The entries by id. */
    private Entry[] entries;

    /** The id of each write, oldest first. A write is superseded unless {@link #lastWrites} points to it. */
    private int[] history;

    /** The position of each entry's last write in {@link #history}, by id. */
    private int[] lastWrites;

    private int historyLength;
    private int size;

    /** The last recording of an {@link UndoLog} that has written to the table. */
    private long lastRecording;

    /** Keeps the compiler from removing the reads of a {@link Prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchedSum;

    /** Creates a table that holds {@code expectedSize} entries without growing. */
    public WriteOrderTable(int expectedSize) {
        int capacity = Math.max(MIN_ENTRIES, 2 * Integer.highestOneBit(expectedSize));
        slots = new long[2 * capacity];
        entries = new Entry[capacity];
        lastWrites = new int[capacity];
        history = new int[capacity];
    }

    public int size() {
        return size;
    }

    /** Returns the entry of a key; null if there is none. The low bits of {@code hash} must be well distributed. */
    public @Nullable E find(byte[] key, int hash) {
        int mask = slots.length - 1;
        for (int slot = hash & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
            if (hashIn(slots[slot]) == hash) {
                E entry = get(idIn(slots[slot]));
                if (Arrays.equals(entry.key(), key)) {
                    return entry;
                }
            }
        }
        return null;
    }

    private static int hashIn(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }

    private static int idIn(long slot) {
        return (int) slot - 1;
    }

    /** Returns an entry by its {@link Entry#id}. */
    @SuppressWarnings("unchecked") // only add() stores entries
    public E get(int id) {
        return (E) entries[id];
    }

    /**
     * Pulls the slots and entries for some hundred hashes into the CPU cache. In these short loops the cache misses
     * overlap; in separate look-ups each would be waited for.
     *
     * @return for each hash, whether the table has a key with that hash
     */
    public boolean[] prefetch(int[] hashes) {
        int mask = slots.length - 1;
        int sum = 0;
        for (int hash : hashes) {
            sum += (int) slots[hash & mask];
        }
        int[] ids = new int[hashes.length];
        boolean[] present = new boolean[hashes.length];
        int count = 0;
        for (int index = 0; index < hashes.length; index++) {
            int slot = hashes[index] & mask;
            while (slots[slot] != 0 && hashIn(slots[slot]) != hashes[index]) {
                slot = (slot + 1) & mask;
            }
            present[index] = slots[slot] != 0;
            ids[count] = idIn(slots[slot]);
            count += present[index] ? 1 : 0;
        }
        for (int index = 0; index < count; index++) {
            sum += entries[ids[index]].id + lastWrites[ids[index]];
        }

        prefetchedSum = sum;
        return present;
    }

    /** Adds an entry as the latest write. The table must have no entry with its key. */
    public void add(E entry, int hash) {
        if (size == entries.length) {
            grow();
        }
        Entry added = entry;
        added.id = size++;
        entries[added.id] = added;
        occupy(((long) hash << Integer.SIZE) | (added.id + 1));
        written(entry);
    }

    private void grow() {
        entries = Arrays.copyOf(entries, 2 * size);
        lastWrites = Arrays.copyOf(lastWrites, 2 * size);
        long[] full = slots;
        slots = new long[2 * full.length];
        for (long moved : full) {
            if (moved != 0) {
                occupy(moved);
            }
        }
    }

    private void occupy(long content) {
        int mask = slots.length - 1;
        int slot = hashIn(content) & mask;
        while (slots[slot] != 0) {
            slot = (slot + 1) & mask;
        }
        slots[slot] = content;
    }

    /** Makes an entry of this table the latest write. */
    public void written(E entry) {
        if (historyLength == history.length) {
            dropSupersededWrites();
        }
        lastWrites[entry.id()] = historyLength;
        history[historyLength++] = entry.id();
    }

    /**
     * Lets a recording log undo the call of {@link #add} or {@link #written} that follows, including its change of the order.
     *
     * @param present the entry that will be written; null if one with this hash will be added
     */
    public void prepareUndo(@Nullable E present, int hash, UndoLog undo) {
        // The steps refer to positions in the history, so it may be compacted only before a recording's first write.
        if (lastRecording != undo.recording() && historyLength > 2 * size + MIN_ENTRIES) {
            dropSupersededWrites();
        }
        lastRecording = undo.recording();
        if (historyLength == history.length) {
            history = Arrays.copyOf(history, 2 * history.length);
        }
        int earlierWrite = present == null ? -1 : lastWrites[present.id()];
        undo.add(() -> {
            historyLength--;
            if (present == null) {
                removeLast(hash);
            } else {
                lastWrites[present.id()] = earlierWrite;
            }
        });
    }

    private void removeLast(int hash) {
        size--;
        int mask = slots.length - 1;
        int slot = hash & mask;
        while (idIn(slots[slot]) != size) {
            slot = (slot + 1) & mask;
        }
        slots[slot] = 0;
        // A search stops at the gap, so the entries behind it are placed again.
        for (slot = (slot + 1) & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
            long moved = slots[slot];
            slots[slot] = 0;
            occupy(moved);
        }
    }

    /** Leaves at least half of the history free, so that the cost per write is constant. */
    private void dropSupersededWrites() {
        int kept = 0;
        for (int position = 0; position < historyLength; position++) {
            int id = history[position];
            if (lastWrites[id] == position) {
                lastWrites[id] = kept;
                history[kept++] = id;
            }
        }
        historyLength = kept;
        if (kept > history.length / 2) {
            history = Arrays.copyOf(history, 2 * history.length);
        }
    }

    /**
     * Visits the entries in the order that their last writes have at the time of this call. The action may write to the
     * table; it is not called for entries that it adds.
     */
    public void forEach(Consumer<? super E> action) {
        int[] ids = new int[size];
        int count = 0;
        for (int position = 0; position < historyLength; position++) {
            if (lastWrites[history[position]] == position) {
                ids[count++] = history[position];
            }
        }
        for (int start = 0; start < count; start += ENTRIES_PER_PREFETCH) {
            int end = Math.min(count, start + ENTRIES_PER_PREFETCH);
            if (count >= Prefetch.MIN_BATCH) {
                prefetchForActions(ids, start, end);
            }
            for (int index = start; index < end; index++) {
                action.accept(get(ids[index]));
            }
        }
    }

    private void prefetchForActions(int[] ids, int start, int end) {
        int sum = 0;
        for (int index = start; index < end; index++) {
            sum += entries[ids[index]].prefetchForAction();
        }
        prefetchedSum = sum;
    }

    /** The base class of entries. An entry belongs to one table at a time. */
    public abstract static class Entry {
        private final byte[] key;
        private int id;

        /** Creates an entry for a serialized key, which is not copied and must not change. */
        protected Entry(byte[] key) {
            this.key = key;
        }

        public final byte[] key() {
            return key;
        }

        /** Returns how many entries the table had when this one was added. */
        public final int id() {
            return id;
        }

        /** Does a {@link Prefetch} of the memory that the action of {@link WriteOrderTable#forEach} will read. */
        protected int prefetchForAction() {
            return 0;
        }
    }
}
