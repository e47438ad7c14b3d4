package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.UpdateCache;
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
    private final boolean sendsOldValues;
    private final UpdateCache<K, V> cache;

    private @Nullable UnaryOperator<StoredRow<K, V>> deferredWrite;

    PendingUpdates(ProcessorContext<K, Change<V>> context, boolean sendsOldValues) {
        this.context = OperatorNotes.of(context);
        this.sendsOldValues = sendsOldValues;
        this.cache = this.context.createUpdateCache();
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
        // A deletion has no row to take its time from.
        long timeMs = after.exists() ? timestamp : cause.timestamp();
        if (cache.merge(HeldUpdates.of(Objects.requireNonNull(before), after, cause, timeMs, context))) {
            context.countCachedUpdate();
        }
    }

    void noteEffect() {
        context.noteEffect();
    }

    /** Makes {@link #emitPending} pass all rows through a function that writes them, before it forwards any. */
    void writeBeforeEmitting(UnaryOperator<StoredRow<K, V>> write) {
        deferredWrite = write;
    }

    /** Returns the row of a key's cached update; null if it has none. */
    @Nullable
    StoredRow<K, V> lastWritten(StoredRow<K, V> current) {
        HeldUpdate<K, V> pending = cache.find(current);
        return pending == null ? null : pending.after();
    }

    @Override
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        HeldUpdate<K, V> pending = cache.find(current);
        return pending == null ? current : pending.before();
    }

    /**
     * Forwards all cached updates downstream. Updates that are added during this call stay cached until the next one.
     */
    @Override
    public void emitPending() {
        if (deferredWrite != null) {
            cache.replaceRows(deferredWrite);
        }
        cache.drain(update -> {
            if (update.after().exists() || update.before().exists()) {
                HeldUpdates.forward(update, context, sendsOldValues);
            }
        });
    }
}
