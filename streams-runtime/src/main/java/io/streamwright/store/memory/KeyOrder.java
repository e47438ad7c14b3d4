package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Addresses of entries in key order: a sorted array, cut into blocks so that an insertion moves few elements.
 *
 * <p>Not thread-safe.
 */
final class KeyOrder {
    private static final int BLOCK_ENTRIES = 128;

    private final EntryArena arena;
    /** No block is empty. */
    private final List<Block> blocks = new ArrayList<>();

    KeyOrder(EntryArena arena) {
        this.arena = arena;
    }

    /** Adds an entry whose key is greater than all others. */
    void append(int address) {
        if (blocks.isEmpty() || blocks.get(blocks.size() - 1).size == BLOCK_ENTRIES) {
            blocks.add(new Block());
        }
        Block last = blocks.get(blocks.size() - 1);
        last.insert(last.size, address);
    }

    /** Adds an entry whose key is not present. */
    void insert(byte[] key, int address) {
        if (blocks.isEmpty()) {
            append(address);
            return;
        }
        int number = blockOf(key);
        Block block = blocks.get(number);
        int index = ceiling(block, key);
        if (block.size == BLOCK_ENTRIES) {
            Block upper = block.split();
            blocks.add(number + 1, upper);
            if (index > block.size) {
                index -= block.size;
                block = upper;
            }
        }
        block.insert(index, address);
    }

    /** Removes a key that is present. */
    void remove(byte[] key) {
        int number = blockOf(key);
        Block block = blocks.get(number);
        block.remove(ceiling(block, key));
        if (block.size == 0) {
            blocks.remove(number);
        }
    }

    /** Visits the entries in a range until the visitor returns false; returns whether it accepted them all. */
    boolean scan(KeyRange range, boolean forward, IntPredicate visitor) {
        if (blocks.isEmpty()) {
            return true;
        }
        return forward ? ascend(range.start(), range.end(), visitor) : descend(range.start(), range.end(), visitor);
    }

    private boolean ascend(@Nullable Bytes start, @Nullable Bytes end, IntPredicate visitor) {
        int first = start == null ? 0 : blockOf(start.get());
        for (int number = first; number < blocks.size(); number++) {
            Block block = blocks.get(number);
            int index = number == first && start != null ? ceiling(block, start.get()) : 0;
            for (; index < block.size; index++) {
                if (end != null && arena.compareKey(block.addresses[index], end.get()) >= 0) {
                    return true;
                }
                if (!visitor.test(block.addresses[index])) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean descend(@Nullable Bytes start, @Nullable Bytes end, IntPredicate visitor) {
        int last = end == null ? blocks.size() - 1 : blockOf(end.get());
        for (int number = last; number >= 0; number--) {
            Block block = blocks.get(number);
            int index = number == last && end != null ? ceiling(block, end.get()) : block.size;
            while (--index >= 0) {
                if (start != null && arena.compareKey(block.addresses[index], start.get()) < 0) {
                    return true;
                }
                if (!visitor.test(block.addresses[index])) {
                    return false;
                }
            }
        }
        return true;
    }

    long bytes() {
        return (long) blocks.size() * BLOCK_ENTRIES * Integer.BYTES;
    }

    /** Returns the last block that starts at or before a key, or the first block if none does. */
    private int blockOf(byte[] key) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (arena.compareKey(blocks.get(middle).addresses[0], key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns the index of the first entry at or after a key; the block's size if there is none. */
    private int ceiling(Block block, byte[] key) {
        int low = 0;
        int high = block.size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (arena.compareKey(block.addresses[middle], key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static final class Block {
        private final int[] addresses = new int[BLOCK_ENTRIES];
        private int size;

        void insert(int index, int address) {
            System.arraycopy(addresses, index, addresses, index + 1, size - index);
            addresses[index] = address;
            size++;
        }

        void remove(int index) {
            size--;
            System.arraycopy(addresses, index + 1, addresses, index, size - index);
        }

        /** Moves the upper half into a new block. */
        Block split() {
            Block upper = new Block();
            upper.size = size / 2;
            size -= upper.size;
            System.arraycopy(addresses, size, upper.addresses, 0, upper.size);
            return upper;
        }
    }
}
