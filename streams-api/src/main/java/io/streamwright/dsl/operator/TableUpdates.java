package io.streamwright.dsl.operator;

import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableOutlet;
import io.streamwright.topology.TableStore;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a materialized table's updates: immediately, at commit or through a cogroup's merge node, as its {@link
 * TableRole.Delivery} says. Every change of a row passes through here, also a write of a processor.
 *
 * <p>Confined to the task's thread.
 */
public abstract class TableUpdates<K, V> implements TableOutlet<K, V> {
    private static final long CACHE_DEFAULT_BYTES = 10 * 1024 * 1024;

    private UnaryOperator<Window> realWindow = UnaryOperator.identity();

    TableUpdates() {}

    /**
     * Returns a forwarder that sends updates immediately, at commit or to a cogroup's merge node, as {@code role} says.
     * A configured cache size of zero disables caching until commit.
     */
    @SuppressWarnings("unchecked") // with HANDED_OVER, the child node expects CogroupUpdate values
    public static <K, V> TableUpdates<K, V> of(ProcessorContext<K, Change<V>> context, TableRole role) {
        if (role.delivery() == TableRole.Delivery.HANDED_OVER) {
            return new ToOther<>((ProcessorContext<K, CogroupUpdate<K, V>>) (ProcessorContext<K, ?>) context);
        }
        String name = role.store().orElseThrow();
        StateStore store = TableStores.upstream(context, name);
        boolean isCachingOn = role.delivery() != TableRole.Delivery.EACH && cacheBytes(context.appConfigs()) > 0;
        TableUpdates<K, V> updates = isCachingOn && role.delivery() == TableRole.Delivery.WITH_COMMIT
                ? new PendingUpdates<>(context, role.sendsOldValues())
                : new ImmediateUpdates<>(
                        context,
                        role,
                        isCachingOn ? TableRole.Reach.EVERYWHERE : role.reach(),
                        store instanceof VersionedKeyValueStore<?, ?>);
        role.closing().ifPresent(closing -> updates.realWindow = closing.ofStored());
        role.unforwarded().ifPresent(unforwarded -> unforwarded.enter(store, updates));
        OperatorNotes.of(context).forwardsTable(name, updates);
        return updates;
    }

    private static long cacheBytes(Map<String, Object> configs) {
        Object value = configs.get(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG);
        if (value == null) {
            return CACHE_DEFAULT_BYTES;
        }
        return value instanceof Number number
                ? number.longValue()
                : Long.parseLong(value.toString().trim());
    }

    @Override
    @SuppressWarnings("unchecked") // only the window of the key changes
    public final void changed(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded) {
        K key = cause.key();
        if (key instanceof Windowed<?> stored) {
            key = (K) new Windowed<>(stored.key(), realWindow.apply(stored.window()));
        }
        hold(cause.withKey(key), change, excluded);
    }

    /** Keeps the write of other code until it can be forwarded. */
    abstract void hold(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded);

    /** Returns the last forwarded state of a row, given its current state in the store. */
    StoredRow<K, V> lastForwarded(StoredRow<K, V> current) {
        return current;
    }

    /** Returns the rows for an aggregation that reads and writes its store through them alone. */
    public final TableStore<K, V> aggregatesIn(
            StateStore store, ProcessorContext<?, ?> context, TableRole role, AggregateStep<?, ?, ?> step) {
        if (!(this instanceof PendingUpdates<K, V> cache)
                || OperatorNotes.of(context).sharesStore(store.name())) {
            return TableStores.serialized(store);
        }
        Object requested = context.appConfigs().get(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG);
        boolean defersWrites = role.unforwarded().isEmpty()
                && Boolean.parseBoolean(String.valueOf(requested).trim());
        // A count changes with every update, so no object of it is used again.
        return step instanceof AggregateStep.Counting<?, ?> && !defersWrites
                ? TableStores.serialized(store)
                : new LiveAggregates<>(store, cache, defersWrites);
    }

    /** Returns whether only the last update of each key in a transaction is forwarded. */
    @Override
    public final boolean isCached() {
        return this instanceof PendingUpdates;
    }

    /** Returns whether {@link #send} makes use of the old value. */
    abstract boolean usesOldValue();

    /**
     * Forwards a table update downstream, or holds it until the commit if caching is enabled.
     *
     * @param cause the record that caused the update, with the row's key
     * @param value the new value as user code returned it; valid only while the current record is processed
     * @param timestamp the row's time
     * @param before the row that was replaced; may be null unless this {@link #usesOldValue}
     * @param after the row that was written
     */
    public abstract void send(
            Record<K, ?> cause,
            @Nullable V value,
            long timestamp,
            @Nullable StoredRow<K, V> before,
            StoredRow<K, V> after);

    /** Forwards the updates that were cached until commit. */
    public void emitPending() {}

    /** Passes each update to a cogroup's merge node. */
    private static final class ToOther<K, V> extends TableUpdates<K, V> {
        private final ProcessorContext<K, CogroupUpdate<K, V>> context;

        ToOther(ProcessorContext<K, CogroupUpdate<K, V>> context) {
            this.context = context;
        }

        @Override
        void hold(Record<K, ?> cause, RowChange<K, V> change, Set<String> excluded) {
            throw new IllegalStateException("the writes to a cogroup's store belong to its merge node");
        }

        @Override
        boolean usesOldValue() {
            return true;
        }

        @Override
        public void send(
                Record<K, ?> cause,
                @Nullable V value,
                long timestamp,
                @Nullable StoredRow<K, V> before,
                StoredRow<K, V> after) {
            context.forward(cause.withValue(new CogroupUpdate<>(value, timestamp, before, after)));
        }
    }
}
