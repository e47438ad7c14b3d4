package io.streamwright.store;

import io.streamwright.store.memory.EntryArena;
import io.streamwright.store.memory.HashSlots;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.UndoLog;
import io.streamwright.topology.UpdateCache;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A table's record cache. Its updates outlive several garbage collections, so they are packed into pooled chunks, as an {@link Overlay} is.
 *
 * <p>Confined to the task's thread.
 */
public final class PackedUpdates<K, V> implements UpdateCache<K, V> {
    /** The serial of an update that the running {@link #drain} has passed on. Others have their place among all writes. */
    private static final int DRAINED = 0;

    private final UndoLog undo;
    private UpdatePacker<K, V> updates = new UpdatePacker<>(0);
    private HashSlots slots = new HashSlots(0);
    private int waiting;
    private int lastSerial;

    public PackedUpdates(UndoLog undo) {
        this.undo = undo;
    }

    @Override
    public boolean merge(HeldUpdate<K, V> update) {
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
            undo.add(() -> {
                updates.set(entry, earlier, true);
                updates.setSerial(entry, serial);
            });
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
        return isWaiting(entry) ? updates.get(entry) : null;
    }

    /** Pulls the updates for some hundred {@linkplain StoredRow#idHash hashes} into the CPU cache. */
    public void prefetch(int[] hashes) {
        var _ = slots.prefetch(updates.arena, hashes);
    }

    @Override
    public void replaceRows(UnaryOperator<StoredRow<K, V>> replace) {
        for (long serialAndEntry : inOrder()) {
            HeldUpdate<K, V> update = updates.get((int) serialAndEntry);
            updates.set((int) serialAndEntry, update.withRows(update.before(), replace.apply(update.after())), true);
        }
    }

    @Override
    public void drain(Consumer<HeldUpdate<K, V>> action) {
        if (lastSerial == 0) { // updates that were undone do not wait, but still take memory
            return;
        }
        try {
            for (long serialAndEntry : inOrder()) {
                // First: a join that receives the update must look up the new row.
                updates.setSerial((int) serialAndEntry, DRAINED);
                waiting--;
                action.accept(updates.get((int) serialAndEntry));
            }
        } finally {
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
        int size = slots.size();
        slots.recycle();
        slots = new HashSlots(size);
        updates = new UpdatePacker<>(old.bytes());
        waiting = 0;
        lastSerial = 0;
        for (long serialAndEntry : rest) {
            merge(old.get((int) serialAndEntry));
        }
        old.arena.recycle();
    }
}
