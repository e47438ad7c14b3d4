package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.UndoLog;
import io.streamwright.topology.WriteOrderTable;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A table's record cache: holds its updates until the commit, and merges those of a serialized key into one change from
 * the last forwarded value to the newest.
 *
 * <p>Updates are kept serialized, because user code may change or reuse its objects meanwhile; {@link
 * LiveAggregates} has the exceptions. They are forwarded in
 * the order of their last writes. Nothing is forwarded for a row that neither existed before nor exists now.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys
 * @param <V> the values
 */
final class PendingUpdates<K, V> extends TableUpdates<K, V> {
    private final OperatorNotes context;
    private final UndoLog undo;
    private final boolean sendsOldValues;

    /** During {@link #emitPending}, also holds the updates already forwarded. */
    private WriteOrderTable<HeldUpdate<K, V>> byKey = new WriteOrderTable<>(0);

    private int unforwarded;
    private @Nullable UnaryOperator<StoredRow<K, V>> deferredWrite;

    PendingUpdates(ProcessorContext<K, Change<V>> context, boolean sendsOldValues) {
        this.context = OperatorNotes.of(context);
        this.undo = this.context.undoLog();
        this.sendsOldValues = sendsOldValues;
        this.context.prefetchWith(hashes -> byKey.prefetch(hashes));
    }

    @Override
    void hold(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded) {
        send(cause, null, cause.timestamp(), change.before(), change.after());
    }

    @Override
    boolean usesOldValue() {
        return true;
    }

    /**
     * Caches an update until the commit, merging it with any cached update of the same key.
     *
     * @param cause the record that caused the update, whose headers are forwarded with it
     * @param before must not be null
     */
    @Override
    public void send(
            Record<K, ?> cause,
            @Nullable V value,
            long timestamp,
            @Nullable StoredRow<K, V> before,
            StoredRow<K, V> after) {
        byte[] id = after.id();
        int hash = after.idHash();
        HeldUpdate<K, V> pending = byKey.find(id, hash);
        if (undo.isRecording()) {
            prepareUndo(pending, hash);
        }
        if (pending == null) {
            pending = new HeldUpdate<>(id, Objects.requireNonNull(before));
            byKey.add(pending, hash);
            count();
        } else {
            if (pending.isForwarded()) {
                pending.reopen(Objects.requireNonNull(before));
                count();
            }
            byKey.written(pending);
        }
        // A deletion has no row to take its time from.
        pending.set(after, cause, after.exists() ? timestamp : cause.timestamp(), context);
    }

    private void prepareUndo(@Nullable HeldUpdate<K, V> pending, int hash) {
        byKey.prepareUndo(pending, hash, undo);
        if (pending == null) {
            undo.add(() -> unforwarded--);
        } else if (pending.isForwarded()) {
            undo.giveUp(); // it is written during its own emission
        } else {
            undo.add(pending.undoOfSet());
        }
    }

    void noteEffect() {
        context.noteEffect();
    }

    private void count() {
        unforwarded++;
        context.countCachedUpdate();
    }

    /** Makes {@link #emitPending} pass all rows through a function that writes them, before it forwards any. */
    void writeBeforeEmitting(UnaryOperator<StoredRow<K, V>> write) {
        deferredWrite = write;
    }

    /** Returns the row of a key's cached update; null if it has none. */
    @Nullable
    StoredRow<K, V> lastWritten(StoredRow<K, V> current) {
        HeldUpdate<K, V> pending = byKey.find(current.id(), current.idHash());
        return pending == null || pending.isForwarded() ? null : pending.after();
    }

    @Override
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        HeldUpdate<K, V> pending = byKey.find(current.id(), current.idHash());
        return pending == null || pending.isForwarded() ? current : pending.before();
    }

    /**
     * Forwards all cached updates downstream. Updates that are added during this call stay cached until the next one.
     */
    @Override
    public void emitPending() {
        if (unforwarded == 0) {
            return;
        }
        UnaryOperator<StoredRow<K, V>> write = deferredWrite;
        if (write != null) {
            byKey.forEach(pending -> pending.stored(write.apply(pending.after())));
        }
        try {
            byKey.forEach(this::forward);
        } finally {
            dropForwarded();
        }
    }

    private void forward(HeldUpdate<K, V> pending) {
        unforwarded--;
        if (pending.after().exists() || pending.before().exists()) {
            pending.forward(context, sendsOldValues);
        } else {
            pending.discard();
        }
    }

    private void dropForwarded() {
        WriteOrderTable<HeldUpdate<K, V>> rest = new WriteOrderTable<>(byKey.size());
        if (unforwarded > 0) {
            byKey.forEach(pending -> {
                if (!pending.isForwarded()) {
                    rest.add(pending, pending.after().idHash());
                }
            });
        }
        byKey = rest;
    }
}
