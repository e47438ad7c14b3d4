package io.streamwright.log.embedded.cleaner;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.HashSeed;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Maps keys to their latest offsets, packed in two arrays. It compares whole keys, so a hash collision cannot delete a
 * record. Confined to the cleaner.
 */
final class OffsetMap {
    static final long NONE = -1;

    private static final HashFunction HASH = Hashing.farmHashFingerprint64();
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    /**
     * The map's entries, packed in sequence as offset, key length and key. Position 0 is unused, so that 0 can mean a
     * free hash slot.
     */
    private ByteBuffer entries = ByteBuffer.allocate(1 << 12).position(1);
    /**
     * The open-addressing hash table. A slot has a key's hash in its upper 32 bits and its position in {@code entries}
     * in the lower; 0 if free.
     */
    private long[] slots = new long[1 << 8];

    private int count;

    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchedSum;

    /** Enters the offsets of records, which must be in offset order. Ignores those without a key. */
    void putAll(List<LogRecord> records) {
        int[] hashes = prefetch(records);
        for (int index = 0; index < hashes.length; index++) {
            byte[] key = records.get(index).key();
            if (key != null) {
                put(key, hashes[index], records.get(index).offset());
            }
        }
    }

    /**
     * Returns the hash of each record's key, and pulls the entries into the CPU cache. In these short loops the cache
     * misses overlap; in separate look-ups each would be waited for.
     */
    private int[] prefetch(List<LogRecord> records) {
        int[] hashes = new int[records.size()];
        for (int index = 0; index < hashes.length; index++) {
            byte[] key = records.get(index).key();
            hashes[index] = key == null ? 0 : hash(key);
        }
        int mask = slots.length - 1;
        byte[] packed = entries.array();
        int sum = 0;
        for (int hash : hashes) {
            sum += (int) slots[hash & mask];
        }
        for (int hash : hashes) {
            sum += packed[(int) slots[hash & mask]];
        }
        prefetchedSum = sum;
        return hashes;
    }

    private void put(byte[] key, int hash, long offset) {
        int slot = find(key, hash);
        if (slots[slot] != 0) {
            entries.putLong((int) slots[slot], offset);
            return;
        }
        if (entries.remaining() < HEADER_BYTES + key.length) {
            entries = ByteBuffer.allocate(entries.capacity() + entries.capacity() / 2 + HEADER_BYTES + key.length)
                    .put(entries.flip());
        }
        slots[slot] = ((long) hash << Integer.SIZE) | entries.position();
        entries.putLong(offset).putInt(key.length).put(key);
        if (++count > slots.length / 4 * 3) {
            grow();
        }
    }

    /** Returns the latest offset of each record's key, or {@link #NONE}. */
    long[] getAll(List<LogRecord> records) {
        int[] hashes = prefetch(records);
        long[] offsets = new long[hashes.length];
        for (int index = 0; index < hashes.length; index++) {
            byte[] key = records.get(index).key();
            long entry = key == null ? 0 : slots[find(key, hashes[index])];
            offsets[index] = entry == 0 ? NONE : entries.getLong((int) entry);
        }
        return offsets;
    }

    /** Returns the latest offsets of all keys, in ascending order. */
    long[] sortedOffsets() {
        long[] offsets = new long[count];
        int position = 1;
        for (int index = 0; index < count; index++) {
            offsets[index] = entries.getLong(position);
            position += HEADER_BYTES + entries.getInt(position + Long.BYTES);
        }
        Arrays.sort(offsets);
        return offsets;
    }

    long sizeBytes() {
        return entries.position() + (long) Long.BYTES * slots.length;
    }

    private static int hash(byte[] key) {
        return (int) ((HASH.hashBytes(key).asLong() * (HashSeed.VALUE | 1)) >>> Integer.SIZE);
    }

    private int find(byte[] key, int hash) {
        int slot = hash & (slots.length - 1);
        while (slots[slot] != 0 && !(hashIn(slots[slot]) == hash && hasKey((int) slots[slot], key))) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private static int hashIn(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private boolean hasKey(int position, byte[] key) {
        int start = position + HEADER_BYTES;
        return Arrays.equals(entries.array(), start, start + entries.getInt(position + Long.BYTES), key, 0, key.length);
    }

    private void grow() {
        long[] old = slots;
        slots = new long[2 * old.length];
        for (long entry : old) {
            if (entry != 0) {
                int slot = hashIn(entry) & (slots.length - 1);
                while (slots[slot] != 0) {
                    slot = (slot + 1) & (slots.length - 1);
                }
                slots[slot] = entry;
            }
        }
    }
}
