package io.streamwright.store.memory;

import io.streamwright.loop.SpareChunks;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Entries packed into large byte arrays, so that the garbage collector has no object per entry to trace.
 *
 * <pre>
 * entry:    state (1), referenced (1), key length (4), value length or -1 for a tombstone (4), key, value
 * address:  chunk number (16 bits), offset in the chunk (16 bits)
 * </pre>
 *
 * <p>Space is never reused; the live entries are copied to a new arena instead. Not thread-safe, except that keys never change: a thread
 * that has safely learned an address may read the keys up to it, until the arena is recycled.
 */
public final class EntryArena {
    /**
     * The address that means "no entry". No entry has it, because an address includes a chunk number, and those start
     * at 1.
     */
    public static final int NONE = 0;

    /** State of an entry that is on disk, or in the batch that is being written. */
    static final byte CLEAN = 0;
    /** State of an entry that still has to be written to disk. */
    static final byte DIRTY = 1;
    /** State of an entry that was replaced by one at another address. */
    public static final byte REPLACED = 2;
    /** State of a dirty entry whose key is not on disk, so that its deletion need not be written either. */
    static final byte NEW = 3;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final int REFERENCED = 1;
    private static final int KEY_LENGTH = 2;
    private static final int VALUE_LENGTH = 6;
    private static final int HEADER_BYTES = 10;
    private static final int TOMBSTONE = -1;
    private static final int OFFSET_BITS = 16;
    private static final int MIN_CHUNK_BYTES = 256;
    static final int MAX_CHUNK_BYTES = 1 << OFFSET_BITS;
    private static final int MAX_CHUNKS = 1 << (Integer.SIZE - OFFSET_BITS);
    static final SpareChunks SPARE_CHUNKS = new SpareChunks(MAX_CHUNK_BYTES);

    private final long expectedBytes;
    private byte[][] chunks = {new byte[0]};
    private int[] filled = {0};
    private int lastChunk;
    private long bytes;

    /** Keeps the compiler from removing the reads of {@link #prefetch}. */
    @SuppressWarnings("UnusedVariable")
    private int prefetchedSum;

    EntryArena() {
        this(0);
    }

    /** Creates an empty arena. One that is expected to be large takes all of its chunks from the pool. */
    public EntryArena(long expectedBytes) {
        this.expectedBytes = expectedBytes;
    }

    /** Copies an entry in and returns its address; a null value makes a tombstone. */
    int append(byte[] key, byte @Nullable [] value) {
        int address = reserve(key, value == null ? TOMBSTONE : value.length);
        if (value != null) {
            System.arraycopy(value, 0, chunk(address), keyStart(address) + key.length, value.length);
        }
        return address;
    }

    /** Adds an entry whose value has any content, and returns its address. */
    public int reserve(byte[] key, int valueBytes) {
        int address = allocate(HEADER_BYTES + key.length + Math.max(0, valueBytes));
        byte[] chunk = chunk(address);
        state(address, CLEAN);
        referenced(address, false);
        INTS.set(chunk, offset(address) + KEY_LENGTH, key.length);
        INTS.set(chunk, offset(address) + VALUE_LENGTH, valueBytes);
        System.arraycopy(key, 0, chunk, keyStart(address), key.length);
        return address;
    }

    /** Copies an entry of another arena, with its flags, and returns the new address. */
    int append(EntryArena source, int sourceAddress) {
        int size = source.sizeBytes(sourceAddress);
        int address = allocate(size);
        System.arraycopy(source.chunk(sourceAddress), offset(sourceAddress), chunk(address), offset(address), size);
        return address;
    }

    private int allocate(int size) {
        if (size > chunks[lastChunk].length - filled[lastChunk]) {
            if (lastChunk + 1 == MAX_CHUNKS) {
                throw new IllegalStateException("one transaction brought a store to " + bytes
                        + " bytes in memory, the most it can hold: lower statestore.uncommitted.max.bytes");
            }
            if (++lastChunk == chunks.length) {
                byte[][] moreChunks = Arrays.copyOf(chunks, 2 * lastChunk);
                int[] moreFilled = Arrays.copyOf(filled, 2 * lastChunk);
                VarHandle.storeStoreFence(); // another thread that sees the copies must see their content
                chunks = moreChunks;
                filled = moreFilled;
            }
            int usual = Math.clamp(Math.max(bytes, expectedBytes) / 4, MIN_CHUNK_BYTES, MAX_CHUNK_BYTES);
            chunks[lastChunk] = SPARE_CHUNKS.allocate(Math.max(size, usual));
            bytes += chunks[lastChunk].length;
        }
        int address = (lastChunk << OFFSET_BITS) | filled[lastChunk];
        filled[lastChunk] += size;
        return address;
    }

    /** Gives the memory to later arenas. Any further access to an entry throws. */
    public void recycle() {
        byte[][] all = chunks;
        chunks = new byte[0][];
        Arrays.stream(all, 0, lastChunk + 1).forEach(SPARE_CHUNKS::recycle);
    }

    /** Replaces a value in place; returns false, and changes nothing, if the new value has another length. */
    boolean overwrite(int address, byte @Nullable [] value) {
        if (value == null) {
            return isTombstone(address);
        }
        if (value.length != valueLength(address)) {
            return false;
        }
        System.arraycopy(value, 0, chunk(address), keyEnd(address), value.length);
        return true;
    }

    /** Visits the entries that were not replaced, oldest first. */
    public void forEach(IntConsumer visitor) {
        for (int chunk = 1; chunk <= lastChunk; chunk++) {
            int offset = 0;
            while (offset < filled[chunk]) {
                int address = (chunk << OFFSET_BITS) | offset;
                offset += sizeBytes(address);
                if (state(address) != REPLACED) {
                    visitor.accept(address);
                }
            }
        }
    }

    /**
     * Like {@link #forEach}, for the entries after one address and up to another.
     *
     * @param after {@link #NONE} to begin with the first entry
     */
    void forEachAfter(int after, int last, IntConsumer visitor) {
        for (int address = after; address != last; ) {
            int chunk = address >>> OFFSET_BITS;
            int end = address == NONE ? 0 : offset(address) + sizeBytes(address);
            // The owner may still be filling the last chunk, so its count is not read.
            boolean continues = chunk == last >>> OFFSET_BITS || end < filled[chunk];
            address = continues ? (chunk << OFFSET_BITS) | end : (chunk + 1) << OFFSET_BITS;
            if (state(address) != REPLACED) {
                visitor.accept(address);
            }
        }
    }

    /** Returns a copy of the key. */
    public byte[] key(int address) {
        return Arrays.copyOfRange(chunk(address), keyStart(address), keyEnd(address));
    }

    /** Returns a copy of the value; null for a tombstone. */
    byte @Nullable [] value(int address) {
        int start = keyEnd(address);
        int length = valueLength(address);
        return length == TOMBSTONE ? null : Arrays.copyOfRange(chunk(address), start, start + length);
    }

    boolean isTombstone(int address) {
        return valueLength(address) == TOMBSTONE;
    }

    /** Compares an entry's key with another key, as unsigned bytes. */
    int compareKey(int address, byte[] key) {
        return KeyBytes.compare(chunk(address), keyStart(address), keyEnd(address), key);
    }

    /** Returns the eight bytes of a key that follow a prefix, packed by {@link KeyBytes#head}. */
    long head(int address, int prefixBytes) {
        return KeyBytes.head(chunk(address), keyStart(address) + prefixBytes, keyEnd(address));
    }

    /** Compares the keys of two entries. */
    int compareKeys(int address, int other) {
        return Arrays.compareUnsigned(
                chunk(address), keyStart(address), keyEnd(address), chunk(other), keyStart(other), keyEnd(other));
    }

    public boolean isIn(int address, List<KeyRange> ranges) {
        for (KeyRange range : ranges) {
            if (isIn(address, range)) {
                return true;
            }
        }
        return false;
    }

    boolean isIn(int address, KeyRange range) {
        return (range.start() == null || compareKey(address, range.start().get()) >= 0)
                && (range.end() == null || compareKey(address, range.end().get()) < 0);
    }

    /** Returns the big-endian number that starts some bytes before the end of a key. */
    long longInKey(int address, int suffixBytes) {
        return KeyBytes.longAt(chunk(address), keyEnd(address) - suffixBytes);
    }

    int keyHash(int address) {
        return prefixHash(address, 0);
    }

    /** Returns the hash of a key without its last bytes. */
    int prefixHash(int address, int suffixBytes) {
        return KeyBytes.hash(chunk(address), keyStart(address), keyEnd(address) - suffixBytes);
    }

    int keyLength(int address) {
        return (int) INTS.get(chunk(address), offset(address) + KEY_LENGTH);
    }

    /** Pulls entries into the CPU cache, with their last bytes, which often lie in another cache line. Ignores {@link #NONE}. */
    void prefetch(int[] addresses, int start, int end) {
        int sum = 0;
        for (int index = start; index < end; index++) {
            sum += addresses[index] == NONE ? 0 : keyLength(addresses[index]);
        }
        for (int index = start; index < end; index++) {
            int address = addresses[index];
            sum += address == NONE ? 0 : chunk(address)[offset(address) + sizeBytes(address) - 1];
        }
        prefetchedSum = sum;
    }

    byte state(int address) {
        return chunk(address)[offset(address)];
    }

    public void state(int address, byte state) {
        chunk(address)[offset(address)] = state;
    }

    boolean isDirty(int address) {
        byte state = state(address);
        return state == DIRTY || state == NEW;
    }

    /** Returns whether the entry was read since the last eviction. */
    boolean isReferenced(int address) {
        return chunk(address)[offset(address) + REFERENCED] != 0;
    }

    /**
     * Sets whether the entry was read since the last eviction. Concurrent readers may set the flag: it has a byte of
     * its own, and they all write the same value.
     */
    void referenced(int address, boolean referenced) {
        chunk(address)[offset(address) + REFERENCED] = (byte) (referenced ? 1 : 0);
    }

    /** Marks an entry as referenced. It writes only if it must, because that takes the entry out of the caches of other cores. */
    void noteRead(int address) {
        byte[] chunk = chunk(address);
        if (chunk[offset(address) + REFERENCED] == 0) {
            chunk[offset(address) + REFERENCED] = 1;
        }
    }

    public int sizeBytes(int address) {
        return HEADER_BYTES + keyLength(address) + Math.max(0, valueLength(address));
    }

    /** Returns the total size of the allocated byte arrays, including unused space and replaced entries. */
    long bytes() {
        return bytes;
    }

    public int valueLength(int address) {
        return (int) INTS.get(chunk(address), offset(address) + VALUE_LENGTH);
    }

    /** Returns where the value begins in the entry's {@link #chunk}. */
    public int valueStart(int address) {
        return keyEnd(address);
    }

    private int keyEnd(int address) {
        return keyStart(address) + keyLength(address);
    }

    private static int keyStart(int address) {
        return offset(address) + HEADER_BYTES;
    }

    /** Returns the array that holds an entry. */
    public byte[] chunk(int address) {
        return chunks[address >>> OFFSET_BITS];
    }

    private static int offset(int address) {
        return address & (MAX_CHUNK_BYTES - 1);
    }
}
