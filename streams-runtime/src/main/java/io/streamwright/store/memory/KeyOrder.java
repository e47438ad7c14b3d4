package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.common.utils.Bytes;

/**
 * A sorted index for range scans: an array of entry ids in key order, split into blocks so that an insertion moves few
 * elements.
 *
 * <p>A block covers the keys from its lower bound, called its fence, up to the next block's fence, so they all share
 * the common prefix of the two fences. Beside each id, the block keeps the eight key bytes after that prefix, called
 * the head. A search compares heads, and reads an entry only to break a tie, which avoids most cache misses.
 *
 * <p>Not thread-safe.
 */
final class KeyOrder {
    private static final int BLOCK_ENTRIES = 64;
    private static final int BLOCK_BYTES = 160 + BLOCK_ENTRIES * (Integer.BYTES + Long.BYTES);

    private final EntryArena keys;
    /**
     * The blocks of the sorted index, in key order. The first has the empty key as its lower bound, and is the only one
     * that may have no entries.
     */
    private final List<Block> blocks = new ArrayList<>();

    /**
     * The first sixteen bytes of each block's fence, as two heads per block. The search for a block reads this one array,
     * and a fence only to break a tie.
     */
    private long[] fenceHeads = new long[2];

    KeyOrder(EntryArena keys) {
        this.keys = keys;
        addBlock(0, new Block(new byte[0]));
    }

    /** Adds an entry whose key is greater than all others. */
    void append(int id) {
        if (blocks.getLast().size == BLOCK_ENTRIES) {
            addBlock(blocks.size(), new Block(keys.key(id)));
            updateHeads(blocks.size() - 2);
        }
        Block last = blocks.getLast();
        last.insert(last.size, id, keys.head(id, last.prefixBytes));
    }

    /** Adds an entry whose key is not present. */
    void insert(byte[] key, int id) {
        int number = blockOf(key);
        if (blocks.get(number).size == BLOCK_ENTRIES) {
            addBlock(number + 1, blocks.get(number).split(keys));
            updateHeads(number);
            updateHeads(number + 1);
            number += startsAfter(number + 1, key) ? 0 : 1;
        }
        Block block = blocks.get(number);
        block.insert(ceiling(block, 0, key), id, KeyBytes.head(key, block.prefixBytes, key.length));
    }

    /** Removes a key that is present. */
    void remove(byte[] key) {
        int number = blockOf(key);
        Block block = blocks.get(number);
        block.remove(ceiling(block, 0, key));
        if (block.size == 0 && number > 0) {
            removeBlock(number);
            updateHeads(number - 1);
        }
    }

    /** Visits the entries in a range until the visitor returns false; returns whether it accepted them all. */
    boolean scan(KeyRange range, boolean forward, IntPredicate visitor) {
        Bytes start = range.start();
        Bytes end = range.end();
        if (range.isEmpty()) {
            return true;
        }
        int first = start == null ? 0 : blockOf(start.get());
        int last = blocks.size() - 1;
        if (end != null && first < last) {
            last = startsAfter(first + 1, end.get()) ? first : blockOf(end.get());
        }
        for (int passed = 0; passed <= last - first; passed++) {
            int number = forward ? first + passed : last - passed;
            Block block = blocks.get(number);
            int from = number == first && start != null ? ceiling(block, 0, start.get()) : 0;
            int to = number == last && end != null ? ceiling(block, from, end.get()) : block.size;
            for (int step = 0; step < to - from; step++) {
                if (!visitor.test(block.ids[forward ? from + step : to - 1 - step])) {
                    return false;
                }
            }
        }
        return true;
    }

    long bytes() {
        return (long) blocks.size() * BLOCK_BYTES;
    }

    private void addBlock(int number, Block block) {
        if (fenceHeads.length == 2 * blocks.size()) {
            fenceHeads = Arrays.copyOf(fenceHeads, 2 * fenceHeads.length);
        }
        System.arraycopy(fenceHeads, 2 * number, fenceHeads, 2 * number + 2, 2 * (blocks.size() - number));
        fenceHeads[2 * number] = firstHead(block.fence);
        fenceHeads[2 * number + 1] = secondHead(block.fence);
        blocks.add(number, block);
    }

    private void removeBlock(int number) {
        blocks.remove(number);
        System.arraycopy(fenceHeads, 2 * number + 2, fenceHeads, 2 * number, 2 * (blocks.size() - number));
    }

    private static long firstHead(byte[] key) {
        return KeyBytes.head(key, 0, key.length);
    }

    private static long secondHead(byte[] key) {
        return KeyBytes.head(key, Long.BYTES, key.length);
    }

    /**
     * Recomputes the common key prefix of the block at index {@code number}, and the eight bytes after it that are
     * cached for each key. Called when the block's key range has changed.
     */
    private void updateHeads(int number) {
        Block block = blocks.get(number);
        int prefixBytes = number + 1 == blocks.size() ? 0 : Arrays.mismatch(block.fence, blocks.get(number + 1).fence);
        if (prefixBytes != block.prefixBytes) {
            block.prefixBytes = prefixBytes;
            for (int index = 0; index < block.size; index++) {
                block.heads[index] = keys.head(block.ids[index], prefixBytes);
            }
        }
    }

    private int blockOf(byte[] key) {
        long first = firstHead(key);
        long second = secondHead(key);
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (startsAfter(middle, key, first, second)) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }

    private boolean startsAfter(int number, byte[] key) {
        return startsAfter(number, key, firstHead(key), secondHead(key));
    }

    private boolean startsAfter(int number, byte[] key, long first, long second) {
        if (fenceHeads[2 * number] != first) {
            return fenceHeads[2 * number] > first;
        }
        if (fenceHeads[2 * number + 1] != second) {
            return fenceHeads[2 * number + 1] > second;
        }
        byte[] fence = blocks.get(number).fence;
        return KeyBytes.compare(fence, 0, fence.length, key) > 0;
    }

    /**
     * Returns the index of the block's first entry whose key is at least {@code key}, searching from index {@code
     * from}; the block's size if there is none. The key must be in the block's key range.
     */
    private int ceiling(Block block, int from, byte[] key) {
        long head = KeyBytes.head(key, block.prefixBytes, key.length);
        // A linear pass over a few cache lines beats a binary search, whose loads wait for each other.
        int low = from;
        while (low < block.size && block.heads[low] < head) {
            low++;
        }
        int high = low;
        while (high < block.size && block.heads[high] == head) {
            high++;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys.compareKey(block.ids[middle], key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static final class Block {
        private final byte[] fence;
        private final long[] heads = new long[BLOCK_ENTRIES];
        private final int[] ids = new int[BLOCK_ENTRIES];
        private int prefixBytes;
        private int size;

        Block(byte[] fence) {
            this.fence = fence;
        }

        void insert(int index, int id, long head) {
            copy(index, this, index + 1);
            ids[index] = id;
            heads[index] = head;
            size++;
        }

        void remove(int index) {
            copy(index + 1, this, index);
            size--;
        }

        /** Moves the upper half into a new block. */
        Block split(EntryArena keys) {
            int middle = size / 2;
            Block upper = new Block(keys.key(ids[middle]));
            copy(middle, upper, 0);
            upper.prefixBytes = prefixBytes;
            upper.size = size - middle;
            size = middle;
            return upper;
        }

        private void copy(int from, Block target, int to) {
            System.arraycopy(ids, from, target.ids, to, size - from);
            System.arraycopy(heads, from, target.heads, to, size - from);
        }
    }
}
