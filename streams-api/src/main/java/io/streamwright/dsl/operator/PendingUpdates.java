package io.streamwright.dsl.operator;

import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.Prefetch;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.WriteOrderTable;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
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
    private final boolean sendsOldValues;

    /** During {@link #emitPending}, also holds the updates already forwarded. */
    private WriteOrderTable<Pending<K, V>> byKey = new WriteOrderTable<>(0);

    private int unforwarded;
    private @Nullable UnaryOperator<StoredRow<K, V>> deferredWrite;

    PendingUpdates(ProcessorContext<K, Change<V>> context, boolean sendsOldValues) {
        this.context = OperatorNotes.of(context);
        this.sendsOldValues = sendsOldValues;
        this.context.prefetchWith(hashes -> byKey.prefetch(hashes));
    }

    @Override
    public void enter(UnforwardedUpdates registry, StateStore store) {
        registry.enter(store, this);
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
        Pending<K, V> pending = byKey.find(id, hash);
        if (pending == null) {
            pending = new Pending<>(id, Objects.requireNonNull(before));
            byKey.add(pending, hash);
            count();
        } else {
            if (pending.forwarded) {
                pending.forwarded = false;
                pending.before = Objects.requireNonNull(before);
                count();
            }
            byKey.written(pending);
        }
        pending.after = after;
        pending.window = cause.key() instanceof Windowed<?> windowed ? windowed.window() : null;
        // A deletion has no row to take its time from.
        pending.timestamp = after.exists() ? timestamp : cause.timestamp();
        pending.headers = HeaderCopies.of(cause);
        pending.origin = context.recordMetadata().orElse(null);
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
        Pending<K, V> pending = byKey.find(current.id(), current.idHash());
        return pending == null || pending.forwarded ? null : pending.after;
    }

    /** Returns the last forwarded state of a row, given its current state in the store. */
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        Pending<K, V> pending = byKey.find(current.id(), current.idHash());
        return pending == null || pending.forwarded ? current : pending.before;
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
            byKey.forEach(pending -> pending.after = write.apply(pending.after));
        }
        try {
            byKey.forEach(this::forward);
        } finally {
            dropForwarded();
        }
    }

    private void forward(Pending<K, V> pending) {

        // Marked first: a join that receives the update must look up the new row.
        pending.forwarded = true;
        unforwarded--;
        if (!pending.after.exists() && !pending.before.exists()) {
            return;
        }
        context.emit(pending, sendsOldValues, () -> {
            Change<V> change =
                    new Change<>(pending.after.value(), sendsOldValues ? pending.before.value() : null, true);
            context.forward(
                    new Record<>(pending.readKey(), change, pending.timestamp, pending.headers),
                    Optional.ofNullable(pending.origin));
        });
    }

    private void dropForwarded() {
        WriteOrderTable<Pending<K, V>> rest = new WriteOrderTable<>(byKey.size());
        if (unforwarded > 0) {
            byKey.forEach(pending -> {
                if (!pending.forwarded) {
                    rest.add(pending, pending.after.idHash());
                }
            });
        }
        byKey = rest;
    }

    private static final class Pending<K, V> extends WriteOrderTable.Entry implements Supplier<HeldResult> {
        private StoredRow<K, V> before;
        private StoredRow<K, V> after;
        /** The key's window, if it has one: a serialized key does not hold the window's end. */
        private @Nullable Window window;

        private long timestamp;
        private boolean forwarded;
        private @Nullable Headers headers;
        private @Nullable RecordMetadata origin;

        Pending(byte[] id, StoredRow<K, V> before) {
            super(id);
            this.before = before;
            this.after = before;
        }

        @Override
        public HeldResult get() {
            return new HeldResult(
                    after.id(),
                    after.serializedKey(),
                    after.serializedValue(),
                    timestamp,
                    new RecordHeaders(headers).toArray(),
                    Optional.ofNullable(origin));
        }

        @Override
        protected int prefetchForAction() {
            return Prefetch.array(after.id()) + after.prefetchValue();
        }

        @SuppressWarnings("unchecked") // only a Windowed key has a window
        K readKey() {
            K key = (after.exists() ? after : before).key();
            return window == null ? key : (K) new Windowed<>(((Windowed<?>) key).key(), window);
        }
    }
}
