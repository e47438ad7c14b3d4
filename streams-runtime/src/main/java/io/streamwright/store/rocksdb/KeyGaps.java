package io.streamwright.store.rocksdb;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import io.streamwright.bytes.HeapShare;
import io.streamwright.store.committed.KeyRange;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The key ranges of a store in which scans have found many deletions and no row. RocksDB passes over each deletion until a compaction
 * removes it, so a store that serves as a queue would otherwise get slower with each row that it has had.
 *
 * <p><b>Invariant: no gap has a row.</b> A write splits the gaps at its rows and changes the version. A scan uses and adds gaps only
 * while the store has the version that the scan reads. Forgetting a gap costs only time.
 *
 * <p>Thread-safe: guarded by this object's monitor. All ranges have a start.
 */
final class KeyGaps {

    private static final int GAP_OVERHEAD_BYTES = 160;

    /** New rows would cut a gap into any number of pieces, each of which costs a scan one more iterator. */
    static final int MAX_PIECES = 16;

    /** Looking for gaps takes a second iterator, so only one in so many scans does that where none is known. */
    private static final int SCANS_PER_SEARCH = 8;

    private final NavigableMap<Bytes, Gap> byStart = new TreeMap<>();
    private final SplittableRandom random = new SplittableRandom(0);
    private final Budget budget;
    private long bytes;
    private long version;
    private boolean isWriting;

    KeyGaps(Budget budget) {
        this.budget = budget;
    }

    synchronized void startWrite() {
        isWriting = true;
    }

    /** Notes a row of the current write. */
    synchronized void put(Bytes key) {
        Gap gap = valueOf(byStart.floorEntry(key));
        if (gap != null && isBefore(key, gap.range.end())) {
            remove(gap);
            insert(new Gap(gap.range.beyond(key, true), gap.run));
            if (gap.run.pieces < (bytes < budget.bytesPerStore() / 2 ? MAX_PIECES : 2)) {
                insert(new Gap(gap.range.beyond(Bytes.wrap(key.get().clone()), false), gap.run));
            }
        }
    }

    /** Starts a write whose rows are not noted. */
    synchronized void startBulkWrite() {
        startWrite();
        clear();
    }

    synchronized void clear() {
        byStart.clear();
        resize(0);
    }

    /** Ends a write, whether it has succeeded or not. */
    synchronized void endWrite() {
        isWriting = false;
        version++;
    }

    synchronized long version() {
        return version;
    }

    /** Returns whether the rows have not changed since {@link #version} returned this. */
    synchronized boolean isAt(long earlier) {
        return version == earlier && !isWriting;
    }

    /** Decides whether a scan skips gaps and looks for new ones. */
    synchronized boolean shouldGuide(KeyRange range) {
        return !range.isEmpty() && (lastIn(range) != null || random.nextInt(SCANS_PER_SEARCH) == 0);
    }

    /** Returns the first part of a range, in a scan's direction, that lies between gaps; null if there is none. */
    synchronized @Nullable KeyRange firstStretch(KeyRange range, boolean forward) {
        for (KeyRange rest = range; rest != null && !rest.isEmpty(); ) {
            Gap gap = forward ? firstIn(rest) : lastIn(rest);
            if (gap == null) {
                return rest;
            }
            KeyRange before = beyond(rest, gap.range, !forward);
            if (before != null) {
                return before;
            }
            rest = beyond(rest, gap.range, forward);
        }
        return null;
    }

    /** Returns the part of a range that a scan reaches after an overlapping one; null if there is none. */
    static @Nullable KeyRange beyond(KeyRange range, KeyRange passed, boolean forward) {
        if (forward && passed.end() == null) {
            return null;
        }
        KeyRange rest = forward ? new KeyRange(passed.end(), range.end()) : new KeyRange(range.start(), passed.start());
        return rest.isEmpty() ? null : rest;
    }

    /** Notes that a scan of a version has found no row in a range. That is kept if it has many deletions, or extends a gap. */
    synchronized void foundEmpty(KeyRange range, long scannedVersion, boolean hasManyDeletions) {
        if (!isAt(scannedVersion) || range.isEmpty() || (!hasManyDeletions && lastIn(range) == null)) {
            return;
        }
        Run run = new Run();
        Bytes start = startOf(range);
        Bytes end = range.end();
        for (Gap gap = lastIn(range); gap != null; gap = lastIn(range)) {
            remove(gap);
            run = hasManyDeletions ? run : gap.run;
            start = Comparators.min(start, startOf(gap.range));
            end = end != null && isBefore(end, gap.range.end()) ? gap.range.end() : end;
        }
        insert(new Gap(new KeyRange(start, end), run));
    }

    private @Nullable Gap firstIn(KeyRange range) {
        Gap lower = valueOf(byStart.floorEntry(startOf(range)));
        if (lower != null && isBefore(startOf(range), lower.range.end())) {
            return lower;
        }
        Gap higher = valueOf(byStart.higherEntry(startOf(range)));
        return higher != null && isBefore(startOf(higher.range), range.end()) ? higher : null;
    }

    private @Nullable Gap lastIn(KeyRange range) {
        Gap gap = valueOf(range.end() == null ? byStart.lastEntry() : byStart.lowerEntry(range.end()));
        return gap != null && isBefore(startOf(range), gap.range.end()) ? gap : null;
    }

    private void insert(Gap gap) {
        if (!gap.range.isEmpty()) {
            byStart.put(startOf(gap.range), gap);
            resize(bytes + gap.bytes());
            gap.run.pieces++;
        }
        while (bytes > budget.bytesPerStore()) { // at random, since scans of many queues take turns
            remove(Iterables.get(byStart.values(), random.nextInt(byStart.size())));
        }
    }

    private void remove(Gap gap) {
        byStart.remove(startOf(gap.range));
        resize(bytes - gap.bytes());
        gap.run.pieces--;
    }

    private void resize(long next) {
        budget.stores.addAndGet(Long.signum(next) - Long.signum(bytes));
        bytes = next;
    }

    private static boolean isBefore(Bytes key, @Nullable Bytes end) {
        return end == null || key.compareTo(end) < 0;
    }

    private static Bytes startOf(KeyRange range) {
        return Objects.requireNonNull(range.start());
    }

    private static @Nullable Gap valueOf(Map.@Nullable Entry<Bytes, Gap> entry) {
        return entry == null ? null : entry.getValue();
    }

    /** Heap that is divided equally among the stores that have gaps. A store shrinks to its part when its gaps next change. */
    static final class Budget {
        static final Budget PROCESS = new Budget(HeapShare.KEY_GAPS.bytes());

        /** Choosing a gap to forget takes time in proportion to their number. */
        private static final long MAX_STORE_BYTES = 256 << 10;

        private final long maxBytes;
        private final AtomicInteger stores = new AtomicInteger();

        Budget(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        private long bytesPerStore() {
            return Math.min(MAX_STORE_BYTES, maxBytes / Math.max(1, stores.get()));
        }
    }

    /** A run of deletions that a scan has passed, with the number of gaps that remain of it. */
    private static final class Run {
        private int pieces;
    }

    private record Gap(KeyRange range, Run run) {
        long bytes() {
            Bytes end = range.end();
            return (long) GAP_OVERHEAD_BYTES + startOf(range).get().length + (end == null ? 0 : end.get().length);
        }
    }
}
