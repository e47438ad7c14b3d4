package io.streamwright.store.memory;

import static com.google.common.base.Preconditions.checkState;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.IntStream;

/**
 * Sorts the entries of an arena by key.
 *
 * <p>Seven bytes of each key are packed into a long, and the longs are sorted by radix. Runs that tie are then sorted by
 * the next seven bytes. So an entry is read once per round instead of once per comparison, and nothing is boxed.
 */
final class KeySort {
    private static final int BYTES_PER_ROUND = Long.BYTES - 1;
    private static final int BYTE_MASK = 0xFF;
    private static final int MIN_RADIX_ENTRIES = 64;

    private final EntryArena arena;
    private final int[] addresses;
    private final long[] digits;
    private final int[] movedAddresses;
    private final long[] movedDigits;

    private KeySort(EntryArena arena, int[] addresses) {
        this.arena = arena;
        this.addresses = addresses;
        this.digits = new long[addresses.length];
        this.movedAddresses = new int[addresses.length];
        this.movedDigits = new long[addresses.length];
    }

    /** Returns the addresses of the arena's entries in key order. The keys must be distinct. */
    static int[] sorted(EntryArena arena) {
        IntStream.Builder all = IntStream.builder();
        arena.forEach(all);
        return sorted(arena, all.build().toArray(), 0);
    }

    /** Sorts and returns the addresses of some entries, whose keys share their first bytes. */
    static int[] sorted(EntryArena arena, int[] addresses, int prefixBytes) {
        var sort = new KeySort(arena, addresses);
        Deque<Run> unsorted = new ArrayDeque<>();
        unsorted.push(new Run(0, addresses.length, prefixBytes));
        while (!unsorted.isEmpty()) {
            Run run = unsorted.pop();
            sort.sort(run);
            sort.findTies(run, unsorted);
        }
        return sort.addresses;
    }

    private void sort(Run run) {
        long differingBits = readDigits(run);
        if (run.end - run.start < MIN_RADIX_ENTRIES) {
            sortByInsertion(run);
            return;
        }
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            if (byteOf(differingBits, shift) != 0) {
                sortByByte(run, shift);
            }
        }
    }

    /**
     * Returns the bits in which the digits differ. A digit is unsigned: the key's bytes from the run's depth, padded with
     * zeros, and then how many of them exist, so that a prefix sorts before a longer key.
     */
    private long readDigits(Run run) {
        long differingBits = 0;
        for (int index = run.start; index < run.end; index++) {
            int count = Math.min(BYTES_PER_ROUND, arena.keyLength(addresses[index]) - run.depth);
            checkState(count >= 0, "two entries have the same key");
            digits[index] = ((arena.head(addresses[index], run.depth) ^ Long.MIN_VALUE) & ~BYTE_MASK) | count;
            differingBits |= digits[index] ^ digits[run.start];
        }
        return differingBits;
    }

    private void sortByInsertion(Run run) {
        for (int next = run.start + 1; next < run.end; next++) {
            long digit = digits[next];
            int address = addresses[next];
            int place = next;
            for (; place > run.start && Long.compareUnsigned(digits[place - 1], digit) > 0; place--) {
                digits[place] = digits[place - 1];
                addresses[place] = addresses[place - 1];
            }
            digits[place] = digit;
            addresses[place] = address;
        }
    }

    /** Keeps the order of the entries that tie. */
    private void sortByByte(Run run, int shift) {
        int[] ends = new int[BYTE_MASK + 1];
        for (int index = run.start; index < run.end; index++) {
            ends[byteOf(digits[index], shift)]++;
        }
        for (int value = 1; value < ends.length; value++) {
            ends[value] += ends[value - 1];
        }
        for (int index = run.end - 1; index >= run.start; index--) {
            int place = --ends[byteOf(digits[index], shift)];
            movedDigits[place] = digits[index];
            movedAddresses[place] = addresses[index];
        }
        System.arraycopy(movedDigits, 0, digits, run.start, run.end - run.start);
        System.arraycopy(movedAddresses, 0, addresses, run.start, run.end - run.start);
    }

    private static int byteOf(long digit, int shift) {
        return (int) (digit >>> shift) & BYTE_MASK;
    }

    private void findTies(Run run, Deque<Run> ties) {
        int start = run.start;
        for (int end = start + 1; end <= run.end; end++) {
            if (end == run.end || digits[end] != digits[start]) {
                if (end - start > 1) {
                    ties.push(new Run(start, end, run.depth + BYTES_PER_ROUND));
                }
                start = end;
            }
        }
    }

    /** Entries in {@code [start, end)} whose keys share their first {@code depth} bytes. */
    private record Run(int start, int end, int depth) {}
}
