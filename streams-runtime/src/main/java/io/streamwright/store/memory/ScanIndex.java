package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries of an arena that a scan visits.
 *
 * <p><b>Rule: an arena has the cheapest index that has served all of its scans.</b> That is none before the first, a {@link WindowIndex}
 * while they ask for a few windows of one key, and a {@link KeyOrder} after any other.
 *
 * <p>Not thread-safe.
 */
public final class ScanIndex {
    private final EntryArena arena;
    private final IntPredicate isVisited;
    private @Nullable WindowIndex byWindow;
    private @Nullable KeyOrder order;
    private boolean hadWideScan;

    /**
     * Creates the index of an arena, whose owner must report each change.
     *
     * @param isVisited whether scans visit an entry that is not replaced
     */
    public ScanIndex(EntryArena arena, IntPredicate isVisited) {
        this.arena = arena;
        this.isVisited = isVisited;
    }

    /** Notes a new entry. */
    public void added(byte[] key, int address) {
        if (byWindow != null) {
            byWindow.add(address);
        } else if (order != null && isVisited.test(address)) {
            order.insert(key, address);
        }
    }

    /** Notes that scans visit an entry again. */
    public void shown(byte[] key, int address) {
        if (order != null) {
            order.insert(key, address);
        }
    }

    /** Notes that scans no longer visit an entry, or that it is replaced. */
    public void hidden(byte[] key) {
        if (order != null) {
            order.remove(key);
        }
    }

    /**
     * Visits the entries in a range until the visitor returns false; returns whether it accepted them all.
     *
     * @param windows lets the scan leave out other entries; null if it needs all
     */
    public boolean scan(KeyRange range, @Nullable KeyWindows windows, boolean forward, IntPredicate visitor) {
        if (arena.bytes() == 0) {
            return true;
        }
        hadWideScan |= windows == null;
        int[] found = null;
        if (windows != null && order == null) {
            if (byWindow == null) {
                byWindow = new WindowIndex(arena, windows);
            }
            found = byWindow.find(windows, range);
            hadWideScan |= found == null;
        }
        if (found == null) {
            return order().scan(range, forward, visitor);
        }
        for (int step = 0; step < found.length; step++) {
            int address = found[forward ? step : found.length - 1 - step];
            if (isVisited.test(address) && !visitor.test(address)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether there has been a scan. */
    public boolean isUsed() {
        return byWindow != null || order != null;
    }

    /** Returns whether a copy of the entries should keep their order. One that only inherits it does not pass it on. */
    boolean needsOrder() {
        return hadWideScan && isSorted();
    }

    boolean isSorted() {
        return order != null;
    }

    /** Returns the visited entries in key order, which is maintained from now on. */
    KeyOrder order() {
        if (order == null) {
            forget();
            KeyOrder built = new KeyOrder(arena);
            Arrays.stream(KeySort.sorted(arena)).filter(isVisited).forEach(built::append);
            order = built;
        }
        return order;
    }

    /** Frees the memory. The next scan builds an index again. */
    public void forget() {
        if (byWindow != null) {
            byWindow.recycle();
        }
        byWindow = null;
        order = null;
    }

    long bytes() {
        return (byWindow == null ? 0 : byWindow.bytes()) + (order == null ? 0 : order.bytes());
    }
}
