package io.streamwright.store;

import io.streamwright.log.LogRecord;
import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.memory.EntryArena;
import io.streamwright.store.memory.HashSlots;
import io.streamwright.store.memory.ScanIndex;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.view.CommitInFlight;
import io.streamwright.topology.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Buffers one transaction's writes to one store, keeping the last write of each key. They outlive several garbage collections, so they are
 * copied into pooled chunks.
 *
 * <p><b>Rule: no iterator and no query reads bytes that are overwritten or recycled.</b> Open iterators copy their values beforehand. Queries
 * run on other threads, so chunks that they have seen are left to the collector.
 *
 * <p>When the {@link io.streamwright.store.spill.SpillBudget} says so, all writes so far move to disk, where later ones on the heap hide
 * them. A frozen overlay is wholly on the heap or wholly on disk.
 *
 * <p>Confined to the task's thread, except for {@link OverlayKeys}, {@link SealedWrites} and {@link SpilledWrites}.
 */
public final class Overlay {
    /** The heap that a write takes beside its key and value: here, and as a table's cached update. */
    private static final int BYTES_PER_WRITE = 160;

    /** The most writes that a slice has. A wider range is read by a cursor. */
    private static final int MAX_SLICE = 16;

    private static final long UNCOUNTED = Long.MIN_VALUE;

    private final Runnable copyOpenSlices;
    private final OverlayCursors cursors =
            new OverlayCursors((range, forward, maxChanges) -> first(range, null, forward, maxChanges));
    private final SpillArea spills;
    private final SpillArea.Account account;
    private final UndoLog undo;
    private final OverlayKeys keys;

    /** The headers that no value holds: those of deletions, and of a versioned store's writes. */
    private final Map<Integer, Header[]> headersById = new HashMap<>();

    private PackedWrites writes;
    private EntryArena arena;
    private HashSlots slots;

    /** It lacks the deletions that were {@linkplain #hideDeletion hidden}. */
    private ScanIndex scans;

    /** The older writes; null while all are on the heap. */
    private @Nullable SpilledWrites spilled;

    private long spilledBytes;
    private byte @Nullable [] latestSpilledKey;

    /** By how much the writes change the store's number of entries. It is kept from its first use on. */
    private long addedEntries = UNCOUNTED;

    private int lastSerial;
    private int hidden;
    private boolean frozen;

    /** Whether a slice was taken since the iterators last copied their values. */
    private boolean isSliced;

    // Volatile: set by queries.
    private volatile boolean isQueried;

    /**
     * Creates an empty overlay.
     *
     * @param copyOpenSlices makes the open iterators copy the values of their slices
     */
    Overlay(Runnable copyOpenSlices, SpillArea spills, UndoLog undo) {
        this(copyOpenSlices, spills, undo, 0, 0);
    }

    private Overlay(Runnable copyOpenSlices, SpillArea spills, UndoLog undo, int expectedKeys, long expectedBytes) {
        this.copyOpenSlices = copyOpenSlices;
        this.spills = spills;
        this.account = spills.newAccount();
        this.undo = undo;
        allocate(expectedKeys, expectedBytes);
        this.keys = new OverlayKeys(arena);
    }

    private void allocate(int expectedKeys, long expectedBytes) {
        writes = new PackedWrites(expectedBytes);
        arena = writes.arena;
        slots = new HashSlots(expectedKeys);
        scans = new ScanIndex(arena, id -> !writes.isHidden(id));
    }

    /** Returns an empty overlay that expects as many writes. */
    Overlay next() {
        return new Overlay(copyOpenSlices, spills, undo, slots.size(), writes.bytes());
    }

    OverlayKeys keys() {
        return keys;
    }

    /** Returns the last write of a key; null if the transaction did not write it. */
    @Nullable
    Change find(Bytes key) {
        int id = idOf(key.get());
        if (id != EntryArena.NONE) {
            return writes.change(id, key);
        }
        return spilled == null ? null : spilled.find(key);
    }

    private int idOf(byte[] key) {
        return slots.size() == 0 ? EntryArena.NONE : slots.get(slots.slotOf(arena, key, KeyBytes.hash(key)));
    }

    /**
     * Pulls the writes of some keys into the CPU cache, and returns the keys that have none. A hash collision can leave
     * such a key out.
     *
     * @param hashes one for each key
     */
    List<byte[]> prefetch(List<byte[]> keys, int[] hashes) {
        int[] ids = slots.prefetch(arena, hashes);
        List<byte[]> others = new ArrayList<>(keys.size());
        for (int index = 0; index < ids.length; index++) {
            if (ids[index] == EntryArena.NONE) {
                others.add(keys.get(index));
            }
        }
        return others;
    }

    /** Moves the writes to disk if the heap has no room for another. A failure changes nothing that can be read. */
    void makeRoom() {
        if (account.mustSpill(heapBytes(), spilled != null)) {
            spill();
        }
    }

    private void spill() {
        undo.giveUp(); // its steps have addresses on the heap
        if (spilled == null) {
            spilled = new SpilledWrites(spills.newEntries());
        }
        spilled.add(this::forEachWriteOnHeap);
        latestSpilledKey = latestKey();
        spilledBytes += heapBytes();
        freeHeap();
        allocate(0, writes.bytes());
        headersById.clear();
        lastSerial = 0;
    }

    /**
     * Buffers a write as the transaction's most recent one, replacing any earlier write of the key.
     *
     * @param value null for a deletion
     * @param headersOfDeletion see {@link StoreWrite}
     */
    void put(Bytes key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion) {
        if (cursors.hasUnfinished()) {
            endSlices();
            cursors.write(key, () -> buffer(key, value, timestamp, headersOfDeletion));
        } else {
            buffer(key, value, timestamp, headersOfDeletion);
        }
    }

    private void buffer(Bytes key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion) {
        int hash = KeyBytes.hash(key.get());
        int slot = slots.slotOf(arena, key.get(), hash);
        int id = slots.get(slot);
        if (id == EntryArena.NONE) {
            id = writes.add(key.get(), value);
            slots.set(slot, hash, id);
            scans.added(key.get(), id);
            keys.added(id);
        } else {
            setValue(id, value);
            setHidden(id, false);
        }
        lastSerial += lastSerial < Integer.MAX_VALUE ? 1 : 0; // later writes keep the order of their first ones
        writes.setOrigin(id, timestamp, lastSerial);
        setHeaders(id, headersOfDeletion);
    }

    private void setValue(int id, byte @Nullable [] value) {
        if (value != null) {
            endSlices();
        }
        writes.setValue(id, value);
    }

    private void endSlices() {
        if (isSliced) {
            copyOpenSlices.run();
            isSliced = false;
        }
    }

    private void setHeaders(int id, Header[] headers) {
        if (headers.length > 0) {
            headersById.put(id, headers);
        } else if (!headersById.isEmpty()) {
            headersById.remove(id);
        }
    }

    private Header[] headersOf(int id) {
        return headersById.isEmpty() ? LogRecord.NO_HEADERS : headersById.getOrDefault(id, LogRecord.NO_HEADERS);
    }

    /** Lets a recording log undo the {@link #put} of a key that follows, and its {@link #hideDeletion}. */
    void prepareUndo(Bytes key) {
        int id = idOf(key.get());
        if (id == EntryArena.NONE) {
            byte[] added = key.get().clone();
            undo.add(() -> forget(added));
        } else {
            byte[] value = writes.value(id);
            undo.add(undoOfOverwriting(id, value), value == null ? 0 : value.length);
        }
    }

    private void beforeUndo() {
        cursors.finishAll();
        addedEntries = UNCOUNTED;
    }

    private void forget(byte[] key) {
        beforeUndo();
        int slot = slots.slotOf(arena, key, KeyBytes.hash(key));
        int id = slots.get(slot);
        setHidden(id, true);
        hidden--;
        setHeaders(id, LogRecord.NO_HEADERS);
        arena.state(id, EntryArena.REPLACED);
        slots.remove(slot);
    }

    private Runnable undoOfOverwriting(int id, byte @Nullable [] value) {
        long timestamp = writes.timestamp(id);
        int serial = writes.serial(id);
        Header[] headers = headersOf(id);
        boolean wasHidden = writes.isHidden(id);
        return () -> {
            beforeUndo();
            setValue(id, value);
            writes.setOrigin(id, timestamp, serial);
            setHeaders(id, headers);
            setHidden(id, wasHidden);
        };
    }

    private void setHidden(int id, boolean isHidden) {
        if (writes.isHidden(id) == isHidden) {
            return;
        }
        writes.setHidden(id, isHidden);
        hidden += isHidden ? 1 : -1;
        if (isHidden) {
            scans.hidden(arena.key(id));
        } else {
            scans.shown(arena.key(id), id);
        }
    }

    /** Returns whether range scans have begun, and visit a write of this key. False after a spill, whose writes a deletion must hide. */
    boolean scansVisit(Bytes key) {
        int id = scans.isUsed() && spilled == null ? idOf(key.get()) : EntryArena.NONE;
        return id != EntryArena.NONE && !writes.isHidden(id);
    }

    /**
     * Keeps range scans and the commit from visiting a deletion of a key that only this transaction had written. Otherwise a row that
     * moves to a new key with each record, as a session does, would leave a trail that every search has to pass.
     */
    void hideDeletion(Bytes key) {
        if (cursors.hasUnfinished()) {
            cursors.write(key, () -> setHidden(idOf(key.get()), true));
        } else {
            setHidden(idOf(key.get()), true);
        }
    }

    /** Returns by how much the writes change the number of entries, given the values before them. Only the first call visits them. */
    long addedEntries(Function<Bytes, byte @Nullable []> before) {
        if (!isCounted()) {
            var added = new AtomicLong();
            forEachChange(write -> added.addAndGet(write.addedEntries(before.apply(write.key()))));
            addedEntries = added.get();
        }
        return addedEntries;
    }

    /** Returns whether each write must be reported to {@link #count}. */
    boolean isCounted() {
        return addedEntries != UNCOUNTED;
    }

    void count(boolean existed, boolean exists) {
        addedEntries += (exists ? 1 : 0) - (existed ? 1 : 0);
    }

    boolean hasHiddenDeletions() {
        return hidden > 0;
    }

    /** Marks the writes as sent to the changelog. The store then rejects further writes, which would not be logged. */
    void freeze() {
        if (spilled != null && slots.size() > 0) {
            spill();
        }
        frozen = true;
        keys.close();
    }

    boolean isFrozen() {
        return frozen;
    }

    boolean isEmpty() {
        return slots.size() == 0 && spilledBytes == 0;
    }

    boolean hasSpilled() {
        return spilled != null;
    }

    /** Returns the estimated size on the heap and on disk. */
    long bytes() {
        return heapBytes() + spilledBytes;
    }

    private long heapBytes() {
        return writes.bytes() + (long) slots.size() * BYTES_PER_WRITE;
    }

    /** Returns the key of the latest write; null if there is none. */
    byte @Nullable [] latestKey() {
        return slots.size() == 0
                ? latestSpilledKey
                : arena.key((int) serialsAndIds().max().orElseThrow());
    }

    /** Visits the last write of each key, oldest first. The overlay must be frozen. */
    void forEachWrite(Consumer<? super StoreWrite> action) {
        if (spilled == null) {
            forEachWriteOnHeap(action);
        } else {
            spilled.forEachInOrder(action);
        }
    }

    private void forEachWriteOnHeap(Consumer<? super StoreWrite> action) {
        long[] ordered = serialsAndIds().toArray();
        Arrays.sort(ordered);
        for (long serialAndId : ordered) {
            action.accept(write((int) serialAndId));
        }
    }

    /** Like {@link #forEachWrite}, in any order. */
    void forEachWriteUnsorted(Consumer<? super StoreWrite> action) {
        if (spilled == null) {
            arena.forEach(id -> action.accept(write(id)));
        } else {
            spilled.forEachByKey(action);
        }
    }

    /** Tests the writes of a frozen overlay. */
    boolean anyWrite(Predicate<? super StoreWrite> matches) {
        return spilled == null ? ids().anyMatch(id -> matches.test(write(id))) : spilled.anyWrite(matches);
    }

    private LongStream serialsAndIds() {
        return ids().mapToLong(id -> ((long) writes.serial(id) << Integer.SIZE) | Integer.toUnsignedLong(id));
    }

    private IntStream ids() {
        IntStream.Builder ids = IntStream.builder();
        arena.forEach(ids);
        return ids.build();
    }

    private StoreWrite write(int id) {
        return new StoreWrite(
                arena.key(id), writes.value(id), writes.timestamp(id), headersOf(id), writes.isHidden(id));
    }

    /** Visits the last write of each key, in any order. */
    void forEachChange(Consumer<Change> action) {
        arena.forEach(id -> action.accept(change(id)));
        if (spilled != null) {
            spilled.forEachChange(older -> {
                if (idOf(older.key().get()) == EntryArena.NONE) {
                    action.accept(older);
                }
            });
        }
    }

    private Change change(int id) {
        return writes.change(id, Bytes.wrap(arena.key(id)));
    }

    private void forEachOutside(List<KeyRange> ranges, StoreUpdate.Receiver receiver) {
        arena.forEach(id -> {
            if (!writes.isHidden(id) && !arena.isIn(id, ranges)) {
                receiver.accept(Bytes.wrap(arena.key(id)), writes.value(id));
            }
        });
    }

    /** Returns the writes of a frozen overlay that change the store, without those in some ranges. */
    StoreUpdate.Changes changesOutside(List<KeyRange> ranges) {
        if (spilled != null) {
            return spilled.changes(key -> ranges.stream().noneMatch(range -> range.contains(key)));
        }
        return new StoreUpdate.Changes() {
            @Override
            public void forEach(StoreUpdate.Receiver receiver) {
                forEachOutside(ranges, receiver);
            }

            @Override
            public boolean isComputed() {
                return false;
            }
        };
    }

    /** Returns the first write of a range in iteration order, or null. Does not scan the whole range. Read it before the next write. */
    @Nullable
    Change nearest(KeyRange range, boolean forward) {
        List<Change> first = first(range, null, forward, 1);
        Change older = spilled == null || range.isEmpty() ? null : spilled.nearest(range, forward);
        return Change.nearer(first.isEmpty() ? null : first.getFirst(), older, forward);
    }

    /** Returns the lowest key in the range that the transaction has written or deleted; empty if there is none. */
    Optional<Bytes> first(KeyRange range) {
        return Optional.ofNullable(nearest(range, true)).map(Change::key);
    }

    /** Applies the writes on disk to older entries of a range. Closing the result closes those. */
    BytesIterator spilledOver(BytesIterator older, KeyRange range, boolean forward) {
        return spilled == null || range.isEmpty() ? older : spilled.over(older, range, forward);
    }

    /**
     * Returns the writes on the heap in a range, in iteration order, for an iterator of the store; null if they are so many that it
     * should use a {@link #cursor}.
     *
     * @param windows the windows of one key, which are all that the iterator needs; null if it needs the whole range
     */
    @Nullable
    List<Change> slice(KeyRange range, @Nullable KeyWindows windows, boolean forward) {
        List<Change> changes = first(range, windows, forward, windows == null ? MAX_SLICE + 1 : Integer.MAX_VALUE);
        if (windows == null && changes.size() > MAX_SLICE) {
            return null;
        }
        isSliced |= !changes.isEmpty();
        return changes;
    }

    /** Opens a cursor over the writes on the heap in a range. Its first portion must be read on the task's thread, since that may sort them. */
    OverlayCursors.Cursor cursor(KeyRange range, boolean forward) {
        return cursors.open(range, forward);
    }

    private List<Change> first(KeyRange range, @Nullable KeyWindows windows, boolean forward, int maxChanges) {
        List<Change> changes = new ArrayList<>();
        if (slots.size() > 0 && !range.isEmpty()) {
            scans.scan(range, windows, forward, id -> changes.add(change(id)) && changes.size() < maxChanges);
        }
        return changes;
    }

    /** Returns the writes on disk; empty if all are on the heap. */
    Optional<CommitInFlight.Writes> spilled() {
        return Optional.ofNullable(spilled);
    }

    /** Lets a query read the frozen writes for as long as it likes. Must happen before {@link #recycle}. */
    void keepForQuery() {
        isQueried = true;
    }

    /** Gives the memory to later transactions. Only {@link #bytes} may be called afterwards. */
    void recycle() {
        freeHeap();
        discard();
    }

    /** Like {@link #recycle}, but leaves the heap to the collector. */
    void discard() {
        keys.decide();
        boolean _ = keys.releaseArena();
        account.clear();
        SpilledWrites onDisk = spilled;
        if (onDisk != null) {
            spilled = null;
            onDisk.release();
        }
    }

    private void freeHeap() {
        account.clear();
        cursors.finishAll();
        scans.forget();
        if (keys.releaseArena() && !isQueried) {
            endSlices();
            slots.recycle();
            arena.recycle();
        }
    }
}
