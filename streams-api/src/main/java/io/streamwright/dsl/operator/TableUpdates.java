package io.streamwright.dsl.operator;

import io.streamwright.StreamsConfig;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a materialized table's updates: immediately, at commit or through a cogroup's merge node, as its {@link
 * TableRole.Delivery} says.
 *
 * <p>Confined to the task's thread.
 */
public abstract class TableUpdates<K, V> {
    private static final long CACHE_DEFAULT_BYTES = 10 * 1024 * 1024;

    TableUpdates() {}

    /**
     * Returns a forwarder that sends updates immediately, at commit or to a cogroup's merge node, as {@code role} says.
     * A configured cache size of zero disables caching until commit.
     */
    @SuppressWarnings("unchecked") // with HANDED_OVER, the child node expects CogroupUpdate values
    public static <K, V> TableUpdates<K, V> of(ProcessorContext<K, Change<V>> context, TableRole role) {
        return switch (role.delivery()) {
            case EACH -> new Each<>(context, role.sendsOldValues());
            case WITH_COMMIT ->
                cacheBytes(context.appConfigs()) > 0
                        ? new PendingUpdates<>(context, role.sendsOldValues())
                        : new Each<>(context, role.sendsOldValues());
            case HANDED_OVER ->
                new ToOther<>(
                        (ProcessorContext<K, CogroupUpdate<K, V>>) (ProcessorContext<K, ?>) context,
                        TableStores.table(context, role.store().orElseThrow()));
        };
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

    /**
     * Registers this table's cached updates in {@code unforwarded} under {@code store}, so that joins can read the last
     * forwarded values. Does nothing if the table does not cache.
     */
    public void enter(UnforwardedUpdates unforwarded, StateStore store) {}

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

    private static final class Each<K, V> extends TableUpdates<K, V> {
        private final ProcessorContext<K, Change<V>> context;
        private final boolean sendsOldValues;

        Each(ProcessorContext<K, Change<V>> context, boolean sendsOldValues) {
            this.context = context;
            this.sendsOldValues = sendsOldValues;
        }

        @Override
        boolean usesOldValue() {
            return sendsOldValues;
        }

        @Override
        public void send(
                Record<K, ?> cause,
                @Nullable V value,
                long timestamp,
                @Nullable StoredRow<K, V> before,
                StoredRow<K, V> after) {
            V oldValue = sendsOldValues ? Objects.requireNonNull(before).value() : null;
            boolean latest = after.validToMs() == VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
            context.forward(
                    cause.withValue(new Change<>(value, oldValue, latest)).withTimestamp(timestamp));
        }
    }

    /** Passes each update and its store to a cogroup's merge node. */
    private static final class ToOther<K, V> extends TableUpdates<K, V> {
        private final ProcessorContext<K, CogroupUpdate<K, V>> context;
        private final StateStore store;

        ToOther(ProcessorContext<K, CogroupUpdate<K, V>> context, StateStore store) {
            this.context = context;
            this.store = store;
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
            context.forward(cause.withValue(new CogroupUpdate<>(value, timestamp, before, after, store)));
        }
    }
}
