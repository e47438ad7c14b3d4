package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a store that are in memory if they exist, so that their scans and lookups need no disk access: those from some key
 * upwards, and those with a time after some time.
 *
 * <p>Guarded by the lock of the task's storage.
 */
final class Coverage {
    static final long NO_TIME = Long.MIN_VALUE;

    /** The key at and above which all of the store's entries are in memory; null while no such key is known. */
    private byte @Nullable [] completeFrom;

    /** The time after which all windows are in memory. The keys of a segment are in no order of time, and it can be hours long. */
    private long completeAfterMs = Long.MAX_VALUE;

    /** How far before its end a key has its time. A shorter key has none. */
    private int suffixBytes = Integer.MAX_VALUE;

    /** Returns whether all entries are in memory. Safe without the lock, though the result may be stale. */
    boolean isComplete() {
        byte[] from = completeFrom;
        return from != null && from.length == 0;
    }

    boolean covers(byte[] key) {
        return (key.length >= suffixBytes && KeyBytes.longAt(key, key.length - suffixBytes) > completeAfterMs)
                || isCompleteFrom(key);
    }

    /** Returns whether a range's rows from a time on are covered. */
    boolean covers(KeyRange range, long fromMs) {
        Bytes start = range.start();
        return fromMs > completeAfterMs || (start == null ? isComplete() : isCompleteFrom(start.get()));
    }

    private boolean isCompleteFrom(byte[] key) {
        return completeFrom != null && KeyBytes.compare(key, 0, key.length, completeFrom) >= 0;
    }

    /** Returns the range below the keys that are covered whatever their time. */
    KeyRange missing() {
        return new KeyRange(null, completeFrom == null ? null : Bytes.wrap(completeFrom));
    }

    /** Notes that all entries from a key upwards were loaded. */
    void loadedFrom(byte[] key) {
        completeFrom = key;
    }

    /** See {@link io.streamwright.store.committed.CommittedStore#noteNewest}. Any later row comes through memory. So after a restart, scans read the disk until they begin after that time. */
    void noteNewest(long newestMs, int newSuffixBytes) {
        suffixBytes = newSuffixBytes;
        completeAfterMs = Math.min(completeAfterMs, newestMs);
    }

    long timeOf(EntryArena arena, int address) {
        return arena.keyLength(address) < suffixBytes ? NO_TIME : arena.longInKey(address, suffixBytes);
    }

    /** Being covered by time is not enough: {@link ResidentEntries#loadMore} could read the row while its deletion is on the way to disk. */
    boolean isRedundantTombstone(EntryArena arena, int address) {
        return arena.isTombstone(address)
                && arena.state(address) == EntryArena.CLEAN
                && isInCompleteRange(arena, address);
    }

    private boolean isInCompleteRange(EntryArena arena, int address) {
        return completeFrom != null && arena.compareKey(address, completeFrom) >= 0;
    }

    /** Notes that an entry leaves the memory. */
    void exclude(EntryArena arena, int address) {
        completeAfterMs = Math.max(completeAfterMs, timeOf(arena, address));
        if (isInCompleteRange(arena, address)) {
            byte[] key = arena.key(address);
            completeFrom = Arrays.copyOf(key, key.length + 1);
        }
    }

    void clear() {
        completeFrom = null;
        completeAfterMs = Long.MAX_VALUE;
    }
}
