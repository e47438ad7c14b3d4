package io.streamwright.store;

import io.streamwright.log.LogRecord;
import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.memory.EntryArena;
import io.streamwright.store.memory.HashSlots;
import io.streamwright.store.memory.ScanIndex;
import io.streamwright.topology.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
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
 * <p>Confined to the task's thread, except for {@link SealedWrites}.
 */
public final class Overlay implements StoreUpdate.Changes {
    /** The heap that a write takes beside its key and value: here, and as a table's cached update. */
    private static final int BYTES_PER_WRITE = 160;

    private final PackedWrites writes;
    private final EntryArena arena;
    private final HashSlots slots;

    /** It lacks the deletions that were {@linkplain #hideDeletion hidden}. */
    private final ScanIndex scans;

    private final Runnable copyOpenSlices;

    /** The headers that no value holds: those of deletions, and of a versioned store's writes. */
    private final Map<Integer, Header[]> headersById = new HashMap<>();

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
    Overlay(Runnable copyOpenSlices) {
        this(copyOpenSlices, 0, 0);
    }

    private Overlay(Runnable copyOpenSlices, int expectedKeys, long expectedBytes) {
        this.copyOpenSlices = copyOpenSlices;
        writes = new PackedWrites(expectedBytes);
        arena = writes.arena;
        slots = new HashSlots(expectedKeys);
        scans = new ScanIndex(arena, id -> !writes.isHidden(id));
    }

    /** Returns an empty overlay that expects as many writes. */
    Overlay next() {
        return new Overlay(copyOpenSlices, size(), writes.bytes());
    }

    /** Returns the last write of a key; null if the transaction did not write it. */
    @Nullable
    Change find(Bytes key) {
        int id = idOf(key.get());
        return id == EntryArena.NONE ? null : writes.change(id, key);
    }

    private int idOf(byte[] key) {
        return isEmpty() ? EntryArena.NONE : slots.get(slots.slotOf(arena, key, KeyBytes.hash(key)));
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

    /**
     * Buffers a write as the transaction's most recent one, replacing any earlier write of the key.
     *
     * @param value null for a deletion
     * @param headersOfDeletion see {@link Write}
     */
    void put(Bytes key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion) {
        int hash = KeyBytes.hash(key.get());
        int slot = slots.slotOf(arena, key.get(), hash);
        int id = slots.get(slot);
        if (id == EntryArena.NONE) {
            id = writes.add(key.get(), value);
            slots.set(slot, hash, id);
            scans.added(key.get(), id);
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
    void prepareUndo(Bytes key, UndoLog undo) {
        int id = idOf(key.get());
        if (id == EntryArena.NONE) {
            byte[] added = key.get().clone();
            undo.add(() -> forget(added));
        } else {
            undo.add(undoOfOverwriting(id));
        }
    }

    private void forget(byte[] key) {
        int slot = slots.slotOf(arena, key, KeyBytes.hash(key));
        int id = slots.get(slot);
        setHidden(id, true);
        hidden--;
        setHeaders(id, LogRecord.NO_HEADERS);
        arena.state(id, EntryArena.REPLACED);
        slots.remove(slot);
    }

    private Runnable undoOfOverwriting(int id) {
        byte[] value = writes.value(id);
        long timestamp = writes.timestamp(id);
        int serial = writes.serial(id);
        Header[] headers = headersOf(id);
        boolean wasHidden = writes.isHidden(id);
        return () -> {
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

    /** Returns whether range scans have begun, and visit a write of this key. */
    boolean scansVisit(Bytes key) {
        int id = scans.isUsed() ? idOf(key.get()) : EntryArena.NONE;
        return id != EntryArena.NONE && !writes.isHidden(id);
    }

    /**
     * Keeps range scans and the commit from visiting a deletion of a key that only this transaction had written. Otherwise a row that
     * moves to a new key with each record, as a session does, would leave a trail that every search has to pass.
     */
    void hideDeletion(Bytes key) {
        setHidden(idOf(key.get()), true);
    }

    boolean hasHiddenDeletions() {
        return hidden > 0;
    }

    /** Marks the writes as sent to the changelog. The store then rejects further writes, which would not be logged. */
    void freeze() {
        frozen = true;
    }

    boolean isFrozen() {
        return frozen;
    }

    boolean isEmpty() {
        return size() == 0;
    }

    int size() {
        return slots.size();
    }

    /** Returns the estimated heap usage. */
    long bytes() {
        return writes.bytes() + (long) size() * BYTES_PER_WRITE;
    }

    /** Returns the key of the latest write; null if there is none. */
    byte @Nullable [] latestKey() {
        return isEmpty() ? null : arena.key((int) serialsAndIds().max().orElseThrow());
    }

    /** Visits the last write of each key, oldest first. */
    void forEachWrite(Consumer<? super Write> action) {
        long[] ordered = serialsAndIds().toArray();
        Arrays.sort(ordered);
        for (long serialAndId : ordered) {
            action.accept(write((int) serialAndId));
        }
    }

    /** Like {@link #forEachWrite}, in any order. */
    void forEachWriteUnsorted(Consumer<? super Write> action) {
        arena.forEach(id -> action.accept(write(id)));
    }

    boolean anyWrite(Predicate<? super Write> matches) {
        return ids().anyMatch(id -> matches.test(write(id)));
    }

    private LongStream serialsAndIds() {
        return ids().mapToLong(id -> ((long) writes.serial(id) << Integer.SIZE) | Integer.toUnsignedLong(id));
    }

    private IntStream ids() {
        IntStream.Builder ids = IntStream.builder();
        arena.forEach(ids);
        return ids.build();
    }

    private Write write(int id) {
        return new Write(arena.key(id), writes.value(id), writes.timestamp(id), headersOf(id), writes.isHidden(id));
    }

    /** Visits the last write of each key, in the order of their first ones. */
    void forEachChange(Consumer<Change> action) {
        arena.forEach(id -> action.accept(change(id)));
    }

    private Change change(int id) {
        return writes.change(id, Bytes.wrap(arena.key(id)));
    }

    /** Passes on the writes that change the store. */
    @Override
    public void forEach(StoreUpdate.Receiver receiver) {
        forEachOutside(List.of(), receiver);
    }

    private void forEachOutside(List<KeyRange> ranges, StoreUpdate.Receiver receiver) {
        arena.forEach(id -> {
            if (!writes.isHidden(id) && !arena.isIn(id, ranges)) {
                receiver.accept(Bytes.wrap(arena.key(id)), writes.value(id));
            }
        });
    }

    @Override
    public boolean isComputed() {
        return false;
    }

    /** Returns the changes without those in a range. */
    StoreUpdate.Changes outside(KeyRange range) {
        return new StoreUpdate.Changes() {
            @Override
            public void forEach(StoreUpdate.Receiver receiver) {
                forEachOutside(List.of(range), receiver);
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
        List<Change> first = slice(range, null, forward, 1);
        return first.isEmpty() ? null : first.get(0);
    }

    /** Returns the lowest key in the range that the transaction has written or deleted; empty if there is none. */
    Optional<Bytes> first(KeyRange range) {
        return Optional.ofNullable(nearest(range, true)).map(Change::key);
    }

    /** Returns the writes in a range, in iteration order, for an iterator of the store. Linear in their number. */
    List<Change> slice(KeyRange range, boolean forward) {
        return slice(range, null, forward);
    }

    /** Like {@link #slice(KeyRange, boolean)}, but may leave out all but some windows. */
    List<Change> slice(KeyRange range, @Nullable KeyWindows windows, boolean forward) {
        List<Change> changes = slice(range, windows, forward, Integer.MAX_VALUE);
        isSliced |= !changes.isEmpty();
        return changes;
    }

    private List<Change> slice(KeyRange range, @Nullable KeyWindows windows, boolean forward, int maxChanges) {
        List<Change> changes = new ArrayList<>();
        if (!isEmpty()) {
            scans.scan(range, windows, forward, id -> changes.add(change(id)) && changes.size() < maxChanges);
        }
        return changes;
    }

    /** Lets a query read the frozen writes for as long as it likes. Must happen before {@link #recycle}. */
    void keepForQuery() {
        isQueried = true;
    }

    /** Gives the memory to later transactions. Only {@link #bytes} may be called afterwards. */
    void recycle() {
        scans.forget();
        if (!isQueried) {
            endSlices();
            slots.recycle();
            arena.recycle();
        }
    }

    /**
     * A copy of a transaction's last write of one key.
     *
     * @param value null if the key was deleted
     * @param timestamp that of the record whose processing caused the write
     * @param headersOfDeletion the headers for the changelog tombstone. A versioned store has them for all of its records
     * @param undoesInsert whether it is known to delete a key that only this transaction had written
     */
    public record Write(
            byte[] key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion, boolean undoesInsert) {}
}
