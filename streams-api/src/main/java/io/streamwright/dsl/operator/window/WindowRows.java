package io.streamwright.dsl.operator.window;

import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.TableStores;
import io.streamwright.dsl.operator.TableUpdates;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.DeferredWindows;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The windowed aggregates of an operator. Updates are written immediately, and forwarded according to the emit strategy
 * and caching.
 *
 * <p>Confined to the task's thread.
 */
final class WindowRows<K, V extends @Nullable Object, A> {
    private static final Logger logger = LoggerFactory.getLogger(WindowRows.class);

    private final ProcessorContext<Windowed<K>, Change<A>> context;
    private final TimestampedWindowStore<K, A> store;
    private final TableStore<Windowed<K>, A> rows;
    private final TableUpdates<Windowed<K>, A> updates;
    private final AggregateStep<K, V, A> adding;
    private final boolean forwardsChanges;
    private final ClosedWindows<K, A> closed;

    WindowRows(
            ProcessorContext<Windowed<K>, Change<A>> context,
            TableRole role,
            Windowing windowing,
            AggregateStep<K, V, A> adding,
            EmitStrategy.StrategyType emission) {
        this.context = context;
        this.store = TableStores.table(context, role.store().orElseThrow());
        this.updates = TableUpdates.of(context, role);
        this.rows = windowing.isSliding()
                ? TableStores.serialized(store)
                : updates.aggregatesIn(store, context, role, adding);
        this.adding = adding;
        this.closed = new ClosedWindows<>(windowing, store, context);
        this.forwardsChanges = emission == EmitStrategy.StrategyType.ON_WINDOW_UPDATE;
    }

    TimestampedWindowStore<K, A> store() {
        return store;
    }

    /** Adds a record to its key's aggregate in {@code window}, which the aggregator may modify. */
    void add(Record<K, V> record, Window window) {
        add(record, window, adding);
    }

    /** Adds a record with another function than the operator's. */
    <T extends @Nullable Object> void add(Record<K, T> record, Window window, AggregateStep<K, T, A> step) {
        Windowed<K> key = new Windowed<>(record.key(), window);
        StoredRow<Windowed<K>, A> before = rows.row(key);
        ValueAndTimestamp<A> row = before.read();
        long timestamp = row == null ? record.timestamp() : Math.max(record.timestamp(), row.timestamp());
        A after = step.apply(record.key(), record.value(), ValueAndTimestamp.getValueOrNull(row));
        write(record, key, before, after, timestamp);
    }

    /** Creates a window from a record and the aggregate of the other records in it, which is null if there are none. */
    void begin(Record<K, V> record, Window window, @Nullable A others) {
        A after = adding.apply(record.key(), record.value(), others);
        Windowed<K> key = new Windowed<>(record.key(), window);
        write(record, key, rows.row(key), after, record.timestamp());
    }

    /**
     * Creates a sliding window whose aggregate and timestamp are copied from {@code row}.
     *
     * @param cause the record that makes the window necessary; it lies outside the window and is not aggregated
     */
    void begin(Record<K, V> cause, Window window, ValueAndTimestamp<A> row) {
        Windowed<K> key = new Windowed<>(cause.key(), window);
        write(cause, key, rows.row(key), row.value(), row.timestamp());
    }

    private void write(
            Record<K, ?> cause, Windowed<K> key, StoredRow<Windowed<K>, A> before, @Nullable A after, long timestamp) {
        StoredRow<Windowed<K>, A> written = rows.write(key, after, timestamp, before);
        if (forwardsChanges) {
            updates.send(cause.withKey(key), after, timestamp, before, written);
        } else {
            closed.written(key.window().end());
        }
    }

    /**
     * Counts and logs a record as dropped because its window has closed.
     *
     * @param window describes the window, for the log message
     * @param closeMs stream time minus the grace period
     */
    void dropAsLate(Record<K, V> record, String window, long closeMs) {
        DroppedRecords.late(
                logger,
                context,
                window + " is closed: timestamp=" + record.timestamp() + ", and stream time minus the grace period is "
                        + closeMs);
    }

    @SuppressWarnings("unchecked") // the store has these keys
    DeferredWindows<K> deferredWindows() {
        return (DeferredWindows<K>) store;
    }

    /** Returns whether updates are forwarded only at commit. */
    boolean isCached() {
        return forwardsChanges && updates.isCached();
    }

    ClosedWindows<K, A> closed() {
        return closed;
    }

    void emitPending() {
        updates.emitPending();
    }
}
