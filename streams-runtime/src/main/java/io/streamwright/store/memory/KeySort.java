package io.streamwright.store.memory;

import com.google.common.base.Preconditions;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.stream.LongStream;

/**
 * Sorts the entries of an arena by key.
 *
 * <p>Three key bytes and the address are packed into a long, and the longs are sorted. Runs that tie are then sorted by
 * the next three bytes. So an entry is read once per pass instead of once per comparison, and nothing is boxed.
 */
final class KeySort {
    private static final int BYTES_PER_PASS = 3;
    private static final int LENGTH_BITS = 2;

    private KeySort() {}

    /** Returns the addresses of the arena's entries in key order. The keys must be distinct. */
    static int[] sorted(EntryArena arena) {
        LongStream.Builder addresses = LongStream.builder();
        arena.forEach(addresses::add);
        long[] packed = addresses.build().toArray();
        Deque<Run> unsorted = new ArrayDeque<>();
        unsorted.push(new Run(0, packed.length, 0));
        while (!unsorted.isEmpty()) {
            sort(arena, packed, unsorted.pop(), unsorted);
        }
        return Arrays.stream(packed).mapToInt(entry -> (int) entry).toArray();
    }

    private static void sort(EntryArena arena, long[] packed, Run run, Deque<Run> ties) {
        for (int index = run.start; index < run.end; index++) {
            int address = (int) packed[index];
            packed[index] = (digit(arena, address, run.depth) << Integer.SIZE) | Integer.toUnsignedLong(address);
        }
        Arrays.sort(packed, run.start, run.end);
        int start = run.start;
        for (int end = start + 1; end <= run.end; end++) {
            if (end == run.end || packed[end] >>> Integer.SIZE != packed[start] >>> Integer.SIZE) {
                if (end - start > 1) {
                    ties.push(new Run(start, end, run.depth + BYTES_PER_PASS));
                }
                start = end;
            }
        }
    }

    /**
     * Returns an entry's sort value for one radix pass: the three key bytes from index {@code depth}, padded with
     * zeros, followed by how many of them exist, so that a prefix sorts before a longer key.
     */
    private static long digit(EntryArena arena, int address, int depth) {
        int count = Math.min(BYTES_PER_PASS, arena.keyLength(address) - depth);
        Preconditions.checkState(count >= 0, "two entries have the same key");
        long digit = 0;
        for (int index = 0; index < BYTES_PER_PASS; index++) {
            digit = (digit << Byte.SIZE) | (index < count ? arena.keyByte(address, depth + index) : 0);
        }
        return (digit << LENGTH_BITS) | count;
    }

    /** Entries in {@code [start, end)} whose keys share their first {@code depth} bytes. */
    private record Run(int start, int end, int depth) {}
}
