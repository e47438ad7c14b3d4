package io.streamwright.change.replay;

import com.google.common.base.Preconditions;
import com.google.common.hash.HashCode;
import io.streamwright.bytes.HeapShare;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps cryptographic hashes to numbers, with a bounded part of the heap. Only the first 128 bits of a hash count.
 *
 * <p>Each shard is a hash table with linear probing. A large one lies in a mapped temporary file, which is deleted at once; its space
 * returns when the garbage collector finds the mapping unused.
 *
 * <p>Not thread-safe.
 */
public final class DigestTable {
    private static final Logger LOG = LoggerFactory.getLogger(DigestTable.class);

    /** A mapping has at most 2 GiB. */
    private static final int SHARDS = 16;

    private static final int FIRST_SLOTS = 8;

    // A slot has both halves of the hash, and the value plus one, which is 0 while the slot is free.
    private static final int SLOT_LONGS = 3;
    private static final int VALUE = 2;

    private final long maxHeapBytes;
    private final Path directory;
    private final LongBuffer[] shards = new LongBuffer[SHARDS];
    private final int[] sizes = new int[SHARDS];
    private boolean canUseFiles = true;

    public DigestTable() {
        this(HeapShare.REPLAY_IDS.bytes(), Path.of(System.getProperty("java.io.tmpdir")));
    }

    DigestTable(long maxHeapBytes, Path directory) {
        this.maxHeapBytes = maxHeapBytes;
        this.directory = directory;
        Arrays.setAll(shards, _ -> LongBuffer.allocate(FIRST_SLOTS * SLOT_LONGS));
    }

    public OptionalLong get(HashCode key) {
        long second = secondHalf(key);
        LongBuffer shard = shards[Math.floorMod(second, SHARDS)];
        long stored = shard.get(find(shard, key.asLong(), second) + VALUE);
        return stored == 0 ? OptionalLong.empty() : OptionalLong.of(stored - 1);
    }

    /** Sets a value, which must not be negative. */
    public void put(HashCode key, long value) {
        Preconditions.checkArgument(value >= 0, "negative value %s", value);
        long second = secondHalf(key);
        int number = Math.floorMod(second, SHARDS);
        LongBuffer shard = shards[number];
        if (store(shard, key.asLong(), second, value + 1) && ++sizes[number] > shard.capacity() / SLOT_LONGS / 4 * 3) {
            shards[number] = doubled(shard);
        }
    }

    public long size() {
        return Arrays.stream(sizes).asLongStream().sum();
    }

    long heapBytes() {
        return Arrays.stream(shards)
                        .filter(LongBuffer::hasArray)
                        .mapToLong(LongBuffer::capacity)
                        .sum()
                * Long.BYTES;
    }

    private static long secondHalf(HashCode key) {
        return ByteBuffer.wrap(key.asBytes()).getLong(Long.BYTES);
    }

    /** Returns the index of a key's slot, or of the free one that it would take. */
    private static int find(LongBuffer shard, long first, long second) {
        int index = Math.floorMod(first, shard.capacity() / SLOT_LONGS) * SLOT_LONGS;
        while (shard.get(index + VALUE) != 0 && (shard.get(index) != first || shard.get(index + 1) != second)) {
            index = (index + SLOT_LONGS) % shard.capacity();
        }
        return index;
    }

    /** Returns whether the key is new. */
    private static boolean store(LongBuffer shard, long first, long second, long stored) {
        int index = find(shard, first, second);
        boolean isNew = shard.get(index + VALUE) == 0;
        shard.put(index, first).put(index + 1, second).put(index + VALUE, stored);
        return isNew;
    }

    private LongBuffer doubled(LongBuffer shard) {
        LongBuffer larger = allocate(2 * shard.capacity());
        for (int index = 0; index < shard.capacity(); index += SLOT_LONGS) {
            if (shard.get(index + VALUE) != 0) {
                store(larger, shard.get(index), shard.get(index + 1), shard.get(index + VALUE));
            }
        }
        return larger;
    }

    private LongBuffer allocate(int longs) {
        long bytes = (long) longs * Long.BYTES;
        if (canUseFiles && bytes > maxHeapBytes / SHARDS) {
            try {
                return mapFile(bytes);
            } catch (IOException e) {
                canUseFiles = false;
                LOG.warn(
                        "a large table of hashes stays on the heap, because {} cannot be written ({}). If the heap runs out, set java.io.tmpdir",
                        directory,
                        e.toString());
            }
        }
        return LongBuffer.allocate(longs);
    }

    private LongBuffer mapFile(long bytes) throws IOException {
        try (FileChannel file = FileChannel.open(
                Files.createTempFile(directory, "streamwright-hashes", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            // With a sparse file, a full disk would show only as a fault in the mapped memory.
            ByteBuffer zeros = ByteBuffer.allocate(64 << 10);
            while (file.position() < bytes) {
                file.write(zeros.clear());
            }
            return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes).asLongBuffer();
        }
    }
}
