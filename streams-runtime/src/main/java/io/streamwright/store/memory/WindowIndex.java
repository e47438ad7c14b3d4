package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A hash index that finds the {@link KeyWindows} in an arena, without keeping its entries sorted.
 *
 * <p>Time is cut into buckets of the scans' usual span. The entries of one record key in one bucket form a chain, so a scan follows one
 * or two chains, however many rows its key has at other times, and in whatever order they came. Keys whose hashes collide share a chain.
 *
 * <p>Not thread-safe.
 */
final class WindowIndex {
    private static final int MAX_BUCKETS = 4;

    /** Bounds the work of a scan that stops early, or that finds few of these entries in its range. */
    private static final int MAX_VISITED = 1_024;

    /** Being odd, it gives neighbouring buckets different hashes, so that no scan follows a chain twice. */
    private static final int BUCKET_MULTIPLIER = 0x9E3779B9;

    private static final int MIN_LINKS = 8;

    private final EntryArena arena;
    private final int suffixBytes;
    private final long bucketMs;

    /** The number of each chain's newest link. */
    private final HashSlots chains = new HashSlots(0);

    /** By number, from 1: an address in the upper 32 bits, and in the lower the number of the next older link, or 0. */
    private final PooledLongs links = new PooledLongs(MIN_LINKS);

    private int lastLink;
    private int[] found = new int[MIN_LINKS];

    /** Indexes the arena's entries for scans like the given one. */
    WindowIndex(EntryArena arena, KeyWindows like) {
        this.arena = arena;
        this.suffixBytes = like.suffixBytes();
        this.bucketMs = like.usualSpanMs();
        arena.forEach(this::add);
    }

    /** Adds a new entry. It is left out once it is {@link EntryArena#REPLACED}. */
    void add(int address) {
        if (arena.keyLength(address) < suffixBytes) {
            return; // the store's metadata
        }
        int hash = hashOf(arena.prefixHash(address, suffixBytes), arena.longInKey(address, suffixBytes) / bucketMs);
        int slot = chains.slotOf(hash);
        if (++lastLink == links.length()) {
            links.grow();
        }
        links.set(lastLink, ((long) address << Integer.SIZE) | chains.get(slot));
        chains.set(slot, hash, lastLink);
    }

    private static int hashOf(int prefixHash, long bucket) {
        return prefixHash + (int) bucket * BUCKET_MULTIPLIER;
    }

    /**
     * Returns the addresses of the windows that lie in a range, in key order; null if the scan is too wide for this index.
     *
     * @param range all or part of the range from the lowest to the highest of these windows
     */
    int @Nullable [] find(KeyWindows windows, KeyRange range) {
        long firstBucket = windows.fromMs() / bucketMs;
        long furtherBuckets = windows.toMs() / bucketMs - firstBucket;
        if (furtherBuckets >= MAX_BUCKETS) {
            return null;
        }
        int keyBytes = windows.lowest().length;
        int prefixHash = KeyBytes.hash(windows.lowest(), 0, keyBytes - suffixBytes);
        int visited = 0;
        int count = 0;
        for (long step = furtherBuckets; step >= 0; step--) {
            int number = chains.get(chains.slotOf(hashOf(prefixHash, firstBucket + step)));
            while (number != 0) {
                if (++visited > MAX_VISITED) {
                    return null;
                }
                long link = links.get(number);
                int address = (int) (link >>> Integer.SIZE);
                // In this range, a key of the same length has the same prefix.
                if (arena.keyLength(address) == keyBytes
                        && arena.state(address) != EntryArena.REPLACED
                        && arena.isIn(address, range)) {
                    found = count == found.length ? Arrays.copyOf(found, 2 * count) : found;
                    found[count++] = address;
                }
                number = (int) link;
            }
        }
        return inKeyOrder(count, keyBytes - suffixBytes);
    }

    /** Rows mostly come in the order of their keys, so reversing the chains is often enough. */
    private int[] inKeyOrder(int count, int prefixBytes) {
        int[] addresses = new int[count];
        boolean isSorted = true;
        for (int index = 0; index < count; index++) {
            addresses[index] = found[count - 1 - index];
            isSorted = isSorted && (index == 0 || arena.compareKeys(addresses[index - 1], addresses[index]) < 0);
        }
        return isSorted ? addresses : KeySort.sorted(arena, addresses, prefixBytes);
    }

    long bytes() {
        return chains.bytes() + links.bytes();
    }

    void recycle() {
        chains.recycle();
        links.recycle();
    }
}
