package io.streamwright.store.memory;

import static io.streamwright.store.memory.Coverage.NO_TIME;

import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Chooses the clean entries that leave a store's memory, by how the store was read since its last eviction.
 *
 * <p>A scan cannot use a range with gaps. So a store that is scanned loses its oldest rows if the scans have moved past them, or
 * else its lowest keys. Any other store loses the entries that were not read.
 *
 * <p>Used once, under the lock of the task's storage.
 */
final class Eviction {
    /** A store counts as scanned if it had more than one scan for so many entries. */
    private static final int ENTRIES_PER_SCAN = 64;

    private static final int SAMPLED_ROWS = 1_024;

    private final EntryTable table;
    private final EntryArena arena;
    private final Coverage coverage;

    Eviction(EntryTable table, Coverage coverage) {
        this.table = table;
        this.arena = table.arena();
        this.coverage = coverage;
    }

    /** Returns a table of about half the size, and narrows the coverage to it. */
    EntryTable halve(Scans scans) {
        // Small tables consist mostly of unused space. Freeing at least one entry guarantees progress.
        long excessBytes = Math.max(1, table.liveBytes() - arena.bytes() / 2);
        long rowBytes = excessBytes - tombstoneBytes(address -> !arena.isDirty(address));
        if (scans.latestFromMs != NO_TIME && scans.all * ENTRIES_PER_SCAN > table.values()) {
            long oldMs = timeOfOldest(rowBytes);
            if (oldMs < scans.latestFromMs) {
                return without(rowBytes, address -> timeOf(address) != NO_TIME && timeOf(address) <= oldMs);
            }
        }
        return scans.covered * ENTRIES_PER_SCAN > table.values()
                ? withoutLowestKeys(rowBytes)
                : withoutUnread(excessBytes);
    }

    /** Estimates the time up to which the clean rows take so many bytes; {@link Long#MAX_VALUE} if there are none. */
    private long timeOfOldest(long bytes) {
        int[] sample = sample();
        long[] times = new long[sample.length];
        int count = 0;
        for (int address : sample) {
            if (!arena.isDirty(address) && timeOf(address) != NO_TIME) {
                times[count++] = timeOf(address);
            }
        }
        if (count == 0) {
            return Long.MAX_VALUE;
        }
        Arrays.sort(times, 0, count);
        return times[Math.clamp(sample.length * bytes / table.liveBytes(), 0, count - 1)];
    }

    /** Returns the addresses of about so many rows. The same entries always give the same sample. */
    private int[] sample() {
        var random = new SplittableRandom(0);
        IntStream.Builder sample = IntStream.builder();
        arena.forEach(address -> {
            if (!arena.isTombstone(address) && random.nextInt(table.values()) < SAMPLED_ROWS) {
                sample.add(address);
            }
        });
        return sample.build().toArray();
    }

    private long timeOf(int address) {
        return coverage.timeOf(arena, address);
    }

    private EntryTable withoutLowestKeys(long rowBytes) {
        var _ = table.scans().order();
        return without(rowBytes, _ -> true);
    }

    /** Evicts all clean tombstones, and the first of the rows that may go, in the order of {@link EntryTable#copy}. */
    private EntryTable without(long rowBytes, IntPredicate mayGo) {
        Victims victims = new Victims(rowBytes);
        return table.copy(address -> arena.isDirty(address)
                || (!arena.isTombstone(address) && !(mayGo.test(address) && victims.take(address))));
    }

    /** A second-chance policy: the oldest entries that were not read since the last eviction are evicted first. */
    private EntryTable withoutUnread(long excessBytes) {
        long remainingBytes = excessBytes - tombstoneBytes(this::isRedundant);
        long coldBytes =
                bytesOf(address -> !arena.isReferenced(address) && !arena.isDirty(address) && !isRedundant(address));
        Victims cold = new Victims(remainingBytes);
        Victims hot = new Victims(remainingBytes - coldBytes);
        table.scans().forget();
        return table.copy(address -> {
            Victims victims = arena.isReferenced(address) ? hot : cold;
            arena.referenced(address, false);
            return arena.isDirty(address) || (!isRedundant(address) && !victims.take(address));
        });
    }

    private boolean isRedundant(int address) {
        return coverage.isRedundantTombstone(arena, address);
    }

    private long tombstoneBytes(IntPredicate counted) {
        return table.hasTombstones() ? bytesOf(address -> arena.isTombstone(address) && counted.test(address)) : 0;
    }

    private long bytesOf(IntPredicate counted) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        arena.forEach(address -> sizes.accept(counted.test(address) ? arena.sizeBytes(address) : 0));
        return sizes.getSum();
    }

    /** A store's range scans since its last eviction. */
    static final class Scans {
        private long all;
        private long covered;
        private long latestFromMs = NO_TIME;

        void count(long fromMs, boolean isCovered) {
            all++;
            covered += isCovered ? 1 : 0;
            latestFromMs = Math.max(latestFromMs, fromMs);
        }
    }

    /** Selects entries up to a number of bytes, which are then no longer covered. */
    private final class Victims {
        private long wantedBytes;

        Victims(long wantedBytes) {
            this.wantedBytes = wantedBytes;
        }

        boolean take(int address) {
            if (wantedBytes <= 0) {
                return false;
            }
            wantedBytes -= arena.sizeBytes(address);
            coverage.exclude(arena, address);
            return true;
        }
    }
}
