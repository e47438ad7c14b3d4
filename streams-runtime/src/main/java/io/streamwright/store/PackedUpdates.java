package io.streamwright.store;

import io.streamwright.store.memory.EntryArena;
import io.streamwright.store.memory.HashSlots;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.spill.SpilledEntries;
import io.streamwright.store.view.CurrentRecord;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.UndoLog;
import io.streamwright.topology.UpdateCache;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A table's record cache. Its updates outlive several garbage collections, so they are packed into pooled chunks, as an {@link Overlay} is.
 *
 * <p>They also move to disk as its writes do, because a flush would start updates in the middle of another. An update on the heap then hides
 * the spilled one of its row, whose old row it has taken over.
 *
 * <p>Confined to the task's thread.
 */
public final class PackedUpdates<K, V> implements UpdateCache<K, V> {
    /** The serial of an update that the running {@link #drain} has passed on. Others have their place among all writes. */
    private static final int DRAINED = 0;

    /** The heap that an update takes beside its id and rows. */
    private static final int BYTES_PER_UPDATE = 96;

    private final CurrentRecord current;
    private final UndoLog undo;
    private final SpillArea spills;
    private final SpillArea.Account account;

    private UpdatePacker<K, V> updates = new UpdatePacker<>(0);
    private HashSlots slots = new HashSlots(0);
    private int waiting;
    private int lastSerial;

    /** The older updates; null while all are on the heap. */
    private @Nullable SpilledUpdates<K, V> spilled;

    private long spilledBytes;

    /** The serial up to which the spilled updates were passed on. */
    private long drainedSerial;

    /** Whether a visit holds addresses on the heap. */
    private boolean isPinned;

    PackedUpdates(CurrentRecord current, SpillArea spills) {
        this.current = current;
        this.undo = current.undoLog();
        this.spills = spills;
        this.account = spills.newAccount();
    }

    @Override
    public boolean merge(HeldUpdate<K, V> update) {
        long heapBytes = updates.bytes() + (long) slots.size() * BYTES_PER_UPDATE;
        if (!isPinned && account.mustSpill(heapBytes, spilled != null)) {
            spill();
        }
        HeldUpdate<K, V> older =
                spilled == null || isWaiting(slots.get(slotOf(update.after()))) ? null : findSpilled(update.after());
        long bytesBefore = updates.bytes();
        boolean isNew = mergeOnHeap(older == null ? update : update.withRows(older.before(), update.after()));
        current.noteCached(Math.max(0, updates.bytes() - bytesBefore));
        return isNew && older == null;
    }

    private SpilledUpdates<K, V> spill() {
        undo.giveUp(); // its steps have addresses on the heap
        SpilledUpdates<K, V> onDisk = spilled == null ? new SpilledUpdates<>(spills.newEntries()) : spilled;
        spilled = onDisk;
        onDisk.entries.add(writer -> {
            for (long serialAndEntry : inOrder()) {
                HeldUpdate<K, V> update = updates.get((int) serialAndEntry);
                onDisk.write(writer, Bytes.wrap(update.after().id()), update);
            }
        });
        spilledBytes += updates.bytes();
        updates.arena.recycle();
        updates = new UpdatePacker<>(updates.packedBytes());
        clearSlots();
        return onDisk;
    }

    private void clearSlots() {
        int size = slots.size();
        slots.recycle();
        slots = new HashSlots(size);
        waiting = 0;
        lastSerial = 0;
        account.clear();
    }

    private @Nullable HeldUpdate<K, V> findSpilled(StoredRow<K, V> row) {
        if (spilled == null) {
            return null;
        }
        SpilledEntries.Entry entry = spilled.entries.get(Bytes.wrap(row.id()));
        return entry == null || entry.serial() <= drainedSerial ? null : spilled.read(entry);
    }

    private boolean mergeOnHeap(HeldUpdate<K, V> update) {
        byte[] id = update.after().id();
        int hash = update.after().idHash();
        int slot = slots.slotOf(updates.arena, id, hash);
        int entry = slots.get(slot);
        if (undo.isRecording()) {
            prepareUndo(entry, update.after());
        }
        boolean wasWaiting = isWaiting(entry);
        if (entry == EntryArena.NONE) {
            entry = updates.add(id);
            slots.set(slot, hash, entry);
        }
        updates.set(entry, update, wasWaiting);
        lastSerial += lastSerial < Integer.MAX_VALUE ? 1 : 0; // later writes keep the order of their first ones
        updates.setSerial(entry, lastSerial);
        waiting += wasWaiting ? 0 : 1;
        return !wasWaiting;
    }

    private boolean isWaiting(int entry) {
        return entry != EntryArena.NONE && updates.serial(entry) != DRAINED;
    }

    private void prepareUndo(int entry, StoredRow<K, V> row) {
        if (entry == EntryArena.NONE) {
            undo.add(() -> forget(row));
        } else if (isWaiting(entry)) {
            HeldUpdate<K, V> earlier = updates.get(entry);
            int serial = updates.serial(entry);
            undo.add(
                    () -> {
                        updates.set(entry, earlier, true);
                        updates.setSerial(entry, serial);
                    },
                    UpdatePacker.sizeOf(earlier));
        } else {
            undo.giveUp(); // it is written during its own emission
        }
    }

    private void forget(StoredRow<K, V> row) {
        int slot = slotOf(row);
        updates.setSerial(slots.get(slot), DRAINED);
        slots.remove(slot);
        waiting--;
    }

    private int slotOf(StoredRow<K, V> row) {
        return slots.slotOf(updates.arena, row.id(), row.idHash());
    }

    @Override
    public @Nullable HeldUpdate<K, V> find(StoredRow<K, V> row) {
        int entry = waiting == 0 ? EntryArena.NONE : slots.get(slotOf(row));
        return isWaiting(entry) ? updates.get(entry) : findSpilled(row);
    }

    /** Pulls the updates for some hundred {@linkplain StoredRow#idHash hashes} into the CPU cache. */
    public void prefetch(int[] hashes) {
        var _ = slots.prefetch(updates.arena, hashes);
    }

    @Override
    public void replaceRows(UnaryOperator<StoredRow<K, V>> replace) {
        if (spilled != null) {
            SpilledUpdates<K, V> onDisk = spill();
            onDisk.entries.forEachInOrder(entry -> {
                if (entry.serial() > drainedSerial) {
                    HeldUpdate<K, V> update = onDisk.read(entry);
                    merge(update.withRows(update.before(), replace.apply(update.after())));
                }
            });
            return;
        }
        for (long serialAndEntry : inOrder()) {
            HeldUpdate<K, V> update = updates.get((int) serialAndEntry);
            updates.set((int) serialAndEntry, update.withRows(update.before(), replace.apply(update.after())), true);
        }
    }

    @Override
    public void drain(Consumer<HeldUpdate<K, V>> action) {
        undo.giveUp();
        if (spilled != null) {
            drainSpilled(action);
        } else if (lastSerial > 0) { // updates that were undone do not wait, but still take memory
            drainHeap(action);
        }
    }

    private void drainSpilled(Consumer<HeldUpdate<K, V>> action) {
        SpilledUpdates<K, V> onDisk = spill();
        SpilledEntries entries = onDisk.entries;
        long endSerial = entries.lastSerial();
        entries.forEachInOrder(entry -> {
            if (entry.serial() > drainedSerial) {
                drainedSerial = entry.serial();
                HeldUpdate<K, V> update = onDisk.read(entry);
                if (!isWaiting(slots.get(slotOf(update.after())))) {
                    action.accept(update);
                }
            }
        });
        if (entries.lastSerial() == endSerial) {
            dropSpilled();
            dropDrained();
        }
    }

    private void drainHeap(Consumer<HeldUpdate<K, V>> action) {
        isPinned = true;
        try {
            for (long serialAndEntry : inOrder()) {
                // First: a join that receives the update must look up the new row.
                updates.setSerial((int) serialAndEntry, DRAINED);
                waiting--;
                action.accept(updates.get((int) serialAndEntry));
            }
        } finally {
            isPinned = false;
            dropDrained();
        }
    }

    /** Returns the waiting entries, each in the lower 32 bits. */
    private long[] inOrder() {
        LongStream.Builder found = LongStream.builder();
        if (waiting > 0) {
            updates.arena.forEach(entry -> {
                if (isWaiting(entry)) {
                    found.add(((long) updates.serial(entry) << Integer.SIZE) | Integer.toUnsignedLong(entry));
                }
            });
        }
        long[] ordered = found.build().toArray();
        Arrays.sort(ordered);
        return ordered;
    }

    private void dropDrained() {
        undo.giveUp(); // its steps have addresses in the old arena
        long[] rest = inOrder();
        UpdatePacker<K, V> old = updates;
        clearSlots();
        updates = new UpdatePacker<>(old.packedBytes());
        for (long serialAndEntry : rest) {
            mergeOnHeap(old.get((int) serialAndEntry));
        }
        old.arena.recycle();
    }

    /** Returns the estimated size of the rows, on the heap and on disk. Their store counts the rest with its write. */
    long bytes() {
        return updates.bytes() + spilledBytes;
    }

    /** Frees a cache that is not used again. */
    void discard() {
        account.clear();
        dropSpilled();
    }

    private void dropSpilled() {
        SpilledUpdates<K, V> onDisk = spilled;
        spilled = null;
        spilledBytes = 0;
        drainedSerial = 0;
        if (onDisk != null) {
            onDisk.entries.close();
        }
    }
}
