package io.streamwright.store.memory;

import io.streamwright.KeyValue;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Reads one store's committed state from memory where possible, and from disk otherwise.
 *
 * <p>Commits change entries in place, so memory holds no old versions. An iterator or snapshot that is still open when
 * the next commit arrives is first moved to disk, where RocksDB keeps its version.
 *
 * <p>Thread-safe. Look-ups take the storage's read lock; everything else takes its write lock.
 */
final class TieredStore implements CommittedStore, StateMemory.Member {
    /**
     * The heap usage above which a store evicts entries, whatever the shared budget. It keeps the store well within its
     * 32-bit entry addresses, and bounds the pause of an eviction.
     */
    private static final long MAX_STORE_BYTES = 1L << 30;

    /** The size of a store that stays in the CPU cache, although processing keeps filling that with new objects. */
    private static final int CPU_CACHE_BYTES = 128 << 10;

    private static final int MISSES_PER_LOAD = 16;
    private static final int CONTENDED_MISSES_PER_WAIT = 16;

    /** The fraction of the memory budget below which cache misses also preload other entries from disk. */
    private static final double LOAD_BELOW = 0.75;
    /**
     * The fraction of the memory budget below which a store that has evicted entries preloads from disk again. Lower
     * than {@link #LOAD_BELOW}, so that it does not load them straight back.
     */
    private static final double RELOAD_BELOW = 0.25;

    private static final int FIRST_SCAN_ENTRIES = 4;
    private static final int MAX_SCAN_ENTRIES = 256;
    /** Bounds what one batch of a scan or one prefetch copies when values are large. */
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final ResidentEntries resident;
    private final CommittedStore disk;
    private final boolean hasSnapshots;
    private final WriteBehind writeBehind;
    private final StateMemory memory;
    private final StorageLock lock;
    /** The open iterators and snapshots that depend on the entries in memory. */
    private final List<MemoryReader> readers = new ArrayList<>();

    /** Counts commits, so that a value read from disk is not cached after a later commit. */
    private long version;
    /** Whether the disk may be outdated for keys that are not in memory: after a range deletion, or {@link #spill}. */
    private boolean isDiskBehind;

    private long misses;
    private final AtomicLong contendedMisses = new AtomicLong();

    /** Whether entries were evicted for lack of room. */
    private boolean hasEvicted;
    /** Whether a background write was started so that entries can be evicted after it. */
    private boolean hasWrittenAhead;

    // Both volatile: the budget compares stores without their locks.
    private volatile long accountedBytes;
    private volatile @Nullable RuntimeException evictionFailure;

    TieredStore(
            ResidentEntries resident,
            CommittedStore disk,
            WriteBehind writeBehind,
            StateMemory memory,
            StorageLock lock) {
        this.resident = resident;
        this.disk = disk;
        this.hasSnapshots = disk.hasSnapshotIterators();
        this.writeBehind = writeBehind;
        this.memory = memory;
        this.lock = lock;
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        lock.shared().lock();
        try {
            EntryTable table = resident.table();
            int address = table.find(key.get());
            if (address != EntryArena.NONE) {
                table.arena().noteRead(address);
                return table.arena().value(address);
            }
            if (resident.coverage.covers(key.get())) {
                return null;
            }
        } finally {
            lock.shared().unlock();
        }
        return getMissing(key);
    }

    private byte @Nullable [] getMissing(Bytes key) {
        long readVersion;
        byte[] value;
        lockForDiskRead();
        try {
            readVersion = version;
            value = read(key);
        } finally {
            lock.shared().unlock();
        }
        if (lockForCaching()) {
            cacheAndUnlock(readVersion, List.of(key), Collections.<byte @Nullable []>singletonList(value));
        } else {
            memory.missed();
        }
        return value;
    }

    /**
     * Acquires the write lock for a miss, unless that is not worth it. Waiting for another thread's disk read holds up all readers of a
     * global store, so few misses do that. Frequent keys are still cached soon.
     */
    private boolean lockForCaching() {
        if (lock.tryLockExclusively()) {
            return true;
        }
        if (contendedMisses.incrementAndGet() % CONTENDED_MISSES_PER_WAIT != 0) {
            return false;
        }
        lock.lockExclusively();
        return true;
    }

    /**
     * Acquires the read lock, first completing pending writes if necessary, so that the disk is up to date for all
     * keys that are not in memory.
     */
    private void lockForDiskRead() {
        lock.shared().lock();
        if (isDiskBehind) {
            lock.shared().unlock();
            lock.exclusively(() -> {
                syncDisk();
                lock.shared().lock();
            });
        }
    }

    private byte @Nullable [] read(Bytes key) {
        int address = resident.table().find(key.get());
        if (address != EntryArena.NONE) {
            return resident.table().arena().value(address);
        }
        return resident.coverage.covers(key.get()) ? null : disk.get(key);
    }

    @Override
    public boolean benefitsFromPrefetch() {
        lock.shared().lock();
        try {
            return writesBehind() && (!isComplete() || accountedBytes > CPU_CACHE_BYTES);
        } finally {
            lock.shared().unlock();
        }
    }

    @Override
    public void prefetch(List<byte[]> keys) {
        List<Bytes> missing = new ArrayList<>();
        long readVersion;
        List<byte @Nullable []> values;
        lockForDiskRead();
        try {
            resident.table().prefetch(keys);
            long maxKeys = (long) MAX_BATCH_BYTES
                    * resident.table().values()
                    / Math.max(1, resident.table().liveBytes());
            for (byte[] key : keys) {
                if (missing.size() < maxKeys
                        && !resident.coverage.covers(key)
                        && resident.table().find(key) == EntryArena.NONE) {
                    missing.add(Bytes.wrap(key));
                }
            }
            if (missing.isEmpty()) {
                return;
            }
            readVersion = version;
            values = disk.getAll(missing);
        } finally {
            lock.shared().unlock();
        }
        lock.lockExclusively();
        cacheAndUnlock(readVersion, missing.subList(0, values.size()), values);
    }

    private void cacheAndUnlock(long readVersion, List<Bytes> keys, List<byte @Nullable []> values) {
        try {
            if (version == readVersion && evictionFailure == null) {
                for (int index = 0; index < keys.size(); index++) {
                    resident.table().putClean(keys.get(index).get(), values.get(index));
                    countMiss();
                }
                account();
            }
        } finally {
            lock.unlockExclusively();
        }
        reclaim();
    }

    /**
     * Counts a cache miss and, every few misses, preloads a batch of entries from disk if the memory budget allows.
     * Reading in key order is several times cheaper than a miss for each key.
     */
    private void countMiss() {
        memory.missed();
        if (++misses % MISSES_PER_LOAD == 0 && memory.isBelow(hasEvicted ? RELOAD_BELOW : LOAD_BELOW)) {
            loadMore();
        }
    }

    /** Loads from disk the next entries below the key range that is entirely in memory. Needs the write lock. */
    void loadMore() {
        if (writesBehind() && !isComplete() && accountedBytes < MAX_STORE_BYTES / 4) {
            resident.loadMore(disk);
            account();
        }
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        return iterateSince(Long.MIN_VALUE, range, forward);
    }

    @Override
    public BytesIterator iterateSince(long fromMs, KeyRange range, boolean forward) {
        return new Scan(fromMs, null, range, forward);
    }

    @Override
    public BytesIterator iterateWindows(KeyWindows windows, KeyRange range, boolean forward) {
        return new Scan(windows.fromMs(), windows, range, forward);
    }

    @Override
    public void noteNewest(long newestMs, int suffixBytes) {
        if (writesBehind()) {
            lock.exclusively(() -> resident.coverage.noteNewest(newestMs, suffixBytes));
        }
    }

    @Override
    public long approximateEntries() {
        lock.lockExclusively();
        try {
            if (isComplete()) {
                return resident.table().values();
            }
            syncDisk();
            return disk.approximateEntries();
        } finally {
            lock.unlockExclusively();
        }
    }

    void publishMetrics(MetricGroup state) {
        state.gauge("state-memory-bytes", "The heap size of the cached committed entries", () -> accountedBytes);
        if (writesBehind()) { // a user-supplied store need not be thread-safe
            state.gauge("estimate-num-keys", "The estimated number of committed entries", this::estimateKeys);
        }
    }

    /** Counts the entries without a lock, which a flush may hold for long. RocksDB lacks the latest commits. */
    private BigInteger estimateKeys() {
        long inMemory = Math.max(0, resident.table().values());
        return BigInteger.valueOf(
                resident.coverage.isComplete() ? inMemory : Math.max(inMemory, disk.approximateEntries()));
    }

    @Override
    public long cacheMisses() {
        long contended = contendedMisses.get();
        return misses + contended - contended / CONTENDED_MISSES_PER_WAIT; // the others were cached
    }

    @Override
    public boolean hasSnapshotIterators() {
        return hasSnapshots;
    }

    /**
     * Returns whether commits may stay in memory and be written to the underlying store later. False for a
     * user-supplied store: it has no snapshots, so it gets each commit at once and serves all scans.
     */
    boolean writesBehind() {
        return hasSnapshots;
    }

    @Override
    public CommittedSnapshot snapshot() {
        if (!writesBehind()) {
            lock.exclusively(this::syncDisk);
            return disk.snapshot();
        }
        Snapshot snapshot = new Snapshot();
        lock.exclusively(() -> readers.add(snapshot));
        return snapshot;
    }

    OptionalLong position() {
        return resident.position();
    }

    /**
     * Prepares for a change to the entries in memory by switching open iterators and snapshots to disk. All necessary
     * disk access happens here, so that applying the change cannot fail halfway. Needs the write lock.
     *
     * @param dropped the key range that the change will delete, if any
     */
    void prepareChange(Optional<KeyRange> dropped) {
        RuntimeException failure = evictionFailure;
        if (failure != null) {
            evictionFailure = null;
            throw failure;
        }
        if (!readers.isEmpty() || (dropped.isPresent() && !resident.canDrop(dropped.get()))) {
            syncDisk();
        }
        while (!readers.isEmpty()) {
            readers.getLast().moveToDisk();
            readers.remove(readers.size() - 1);
        }
    }

    /** Applies a commit, after {@link #prepareChange}. Needs the write lock. */
    void apply(CommitChanges changes) {
        version++;
        isDiskBehind |= changes.update().dropped().isPresent();

        resident.apply(changes);
        account();
    }

    /** Forgets the entries in memory. Needs the write lock. */
    void clear(OptionalLong diskPosition) {
        version++;

        resident.clear(diskPosition);
        account();
    }

    /** Starts to move all entries from memory to disk. Needs the write lock. */
    void spill() {
        writeBehind.startMove(resident);
        clear(position());
        isDiskBehind = true;
    }

    long dirtyBytes() {
        return resident.table().dirtyBytes();
    }

    /** Returns whether all entries are in memory. */
    boolean isComplete() {
        return resident.coverage.isComplete();
    }

    /** Evicts if this store or the process is over its limit. The caller must hold no lock. */
    void reclaim() {
        if (evictableBytes() > MAX_STORE_BYTES) {
            evict();
        }
        memory.reclaim();
    }

    @Override
    public long evictableBytes() {
        return evictionFailure == null ? accountedBytes : 0;
    }

    @Override
    public boolean evict() {
        if (writesBehind()) {
            lock.lockExclusively();
        } else if (!lock.tryLockExclusively()) {
            return false;
        }
        try {
            evicting(() -> {
                syncDisk();
                evictWritten();
            });
            return true;
        } finally {
            lock.unlockExclusively();
        }
    }

    @Override
    public boolean evictAhead() {
        if (!lock.tryLockExclusively()) {
            return false;
        }
        try {
            if (writeBehind.isWriting()) {
                return false;
            }
            evicting(this::evictOrWriteAhead);
            return !hasWrittenAhead;
        } finally {
            lock.unlockExclusively();
        }
    }

    private void evictOrWriteAhead() {
        writeBehind.await();
        if (hasWrittenAhead
                || 2 * resident.table().dirtyBytes() <= resident.table().liveBytes()) {
            evictWritten();
        } else {
            writeBehind.startWrite();
            hasWrittenAhead = true;
        }
    }

    /** Needs the write lock. */
    private void evicting(Runnable eviction) {
        try {
            // A store that was closed meanwhile is empty, and its disk must not be touched.
            if (accountedBytes > 0) {
                eviction.run();
            }
        } catch (RuntimeException e) {
            evictionFailure = e;
        }
    }

    private void evictWritten() {
        resident.evict();
        memory.evicted(accountedBytes - resident.table().bytes());
        hasEvicted |= !memory.isBelow(LOAD_BELOW) || accountedBytes > MAX_STORE_BYTES;
        hasWrittenAhead = false;
        account();
    }

    /** Brings this store on disk up to the last commit. */
    private void syncDisk() {
        if (resident.isDirty()) {
            writeBehind.writeNow();
        } else {
            writeBehind.await();
        }
        isDiskBehind = false;
    }

    private void account() {
        long bytes = resident.table().bytes();
        if (bytes != accountedBytes) {
            memory.add(bytes - accountedBytes);
            accountedBytes = bytes;
        }
    }

    private interface MemoryReader {
        /**
         * Switches this iterator or snapshot from the entries in memory to those on disk, so that the next commit does
         * not affect it. Called under the write lock, when the disk holds all commits so far.
         */
        void moveToDisk();
    }

    /**
     * A range iterator that copies entries from memory in batches of growing size. It switches to disk if the range is
     * not entirely in memory or a commit arrives. Used by one thread.
     */
    private final class Scan implements BytesIterator, MemoryReader {
        private final long fromMs;
        private final @Nullable KeyWindows windows;
        private final boolean forward;
        private final List<KeyValue<Bytes, byte[]>> batch = new ArrayList<>(FIRST_SCAN_ENTRIES);
        private long batchBytes;
        private int next;
        /**
         * The part of the key range that remains after the entries copied from memory so far; null if nothing remains.
         */
        private @Nullable KeyRange rest;
        /**
         * The disk iterator over the remaining key range; null while the scan reads from memory. Set under the lock;
         * read without it only after {@link #refill} has seen it.
         */
        private @Nullable BytesIterator onDisk;

        Scan(long fromMs, @Nullable KeyWindows windows, KeyRange range, boolean forward) {
            this.windows = windows;
            this.fromMs = fromMs;
            this.forward = forward;
            this.rest = range;
            refill(range, FIRST_SCAN_ENTRIES);
        }

        private void refill(KeyRange range, int maxEntries) {
            batch.clear();
            batchBytes = 0;
            next = 0;
            lock.lockExclusively();
            try {
                if (onDisk != null) {
                    return;
                }
                readers.remove(this);
                if (!resident.startScan(range, fromMs)) {
                    syncDisk();
                    countMiss();
                    moveToDisk();
                } else if (resident.scan(
                        range,
                        windows,
                        forward,
                        address -> batch.size() < maxEntries && batchBytes < MAX_BATCH_BYTES && copy(address))) {
                    rest = null;
                } else {
                    rest = range.beyond(batch.getLast().key, forward);
                    readers.add(this);
                }
            } finally {
                lock.unlockExclusively();
            }
        }

        private boolean copy(int address) {
            EntryArena arena = resident.table().arena();
            batchBytes += arena.sizeBytes(address);
            return batch.add(
                    KeyValue.pair(Bytes.wrap(arena.key(address)), Objects.requireNonNull(arena.value(address))));
        }

        @Override
        public void moveToDisk() {
            onDisk = disk.iterate(Objects.requireNonNull(rest), forward);
        }

        @Override
        public boolean isValid() {
            return next < batch.size() || (rest != null && onDisk().isValid());
        }

        @Override
        public Bytes key() {
            return next < batch.size() ? batch.get(next).key : onDisk().key();
        }

        @Override
        public byte[] value() {
            return next < batch.size() ? batch.get(next).value : onDisk().value();
        }

        @Override
        public void advance() {
            if (next == batch.size()) {
                onDisk().advance();
            } else if (++next == batch.size() && rest != null) {
                refill(rest, Math.min(MAX_SCAN_ENTRIES, 4 * batch.size()));
            }
        }

        private BytesIterator onDisk() {
            if (onDisk == null) {
                throw new IllegalStateException("the iterator has no current entry");
            }
            return onDisk;
        }

        @Override
        public void close() {
            next = batch.size();
            if (rest != null) {
                lock.exclusively(() -> readers.remove(this));
                rest = null;
                if (onDisk != null) {
                    onDisk.close();
                    onDisk = null;
                }
            }
        }
    }

    /**
     * A point-in-time view that reads the live store until the next commit, and after that a disk snapshot taken just
     * before the commit. Its lookups add nothing to the cache.
     */
    private final class Snapshot implements CommittedSnapshot, MemoryReader {
        private @Nullable CommittedSnapshot onDisk;

        @Override
        public void moveToDisk() {
            onDisk = disk.snapshot();
        }

        @Override
        public byte @Nullable [] get(Bytes key) {
            lockForDiskRead();
            try {
                return onDisk == null ? read(key) : onDisk.get(key);
            } finally {
                lock.shared().unlock();
            }
        }

        @Override
        public BytesIterator iterate(KeyRange range, boolean forward) {
            lock.lockExclusively();
            try {
                return onDisk == null ? new Scan(Long.MIN_VALUE, null, range, forward) : onDisk.iterate(range, forward);
            } finally {
                lock.unlockExclusively();
            }
        }

        @Override
        public long approximateEntries() {
            return TieredStore.this.approximateEntries();
        }

        @Override
        public void close() {
            lock.exclusively(() -> readers.remove(this));
            if (onDisk != null) {
                onDisk.close();
            }
        }
    }
}
