package io.streamwright.dsl.operator;

import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.Reducer;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.StoredRow;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Subtracts a row's old value from its group's aggregate, and adds the new value.
 *
 * <p>Confined to the task's thread.
 */
public final class AggregateTable<K, V, A> extends TableProcessor<K, Change<V>, K, A> {
    private final AggregateStep<K, V, A> adding;
    private final AggregateStep<K, V, A> subtracting;

    private AggregateTable(AggregateStep<K, V, A> adding, AggregateStep<K, V, A> subtracting, TableRole role) {
        super(role);
        this.adding = adding;
        this.subtracting = subtracting;
    }

    /**
     * Returns the processor supplier for {@code KGroupedTable.aggregate} and {@code count}.
     *
     * @param role names the result's store and says how its updates are forwarded
     */
    public static <K, V, A> ProcessorSupplier<K, Change<V>, K, Change<A>> aggregating(
            Initializer<A> initializer,
            Aggregator<? super K, ? super V, A> adder,
            Aggregator<? super K, ? super V, A> subtractor,
            TableRole role) {
        AggregateStep<K, V, A> adding = AggregateStep.adding(initializer, adder);
        AggregateStep<K, V, A> subtracting = AggregateStep.subtracting(subtractor);
        return () -> new AggregateTable<>(adding, subtracting, role);
    }

    /**
     * Returns the processor supplier for {@code KGroupedTable.reduce}.
     *
     * @param role names the result's store and says how its updates are forwarded
     */
    public static <K, V> ProcessorSupplier<K, Change<V>, K, Change<V>> reducing(
            Reducer<V> adder, Reducer<V> subtractor, TableRole role) {
        AggregateStep<K, V, V> adding = AggregateStep.adding(adder);
        AggregateStep<K, V, V> subtracting = AggregateStep.subtracting(subtractor);
        return () -> new AggregateTable<>(adding, subtracting, role);
    }

    @Override
    Optional<AggregateStep<?, ?, ?>> aggregation() {
        return Optional.of(adding);
    }

    @Override
    public void process(Record<K, Change<V>> record) {
        K key = record.key();
        StoredTable<K, A> aggregates = Objects.requireNonNull(table, "store of an aggregation");
        if (key == null) {
            throw new StreamsException("an update without a key cannot be aggregated in store "
                    + role.store().get() + ": a table operator upstream forwarded it");
        }
        StoredRow<K, A> stored = aggregates.row(key, record.timestamp());
        ValueAndTimestamp<A> row = stored.read();
        A before = ValueAndTimestamp.getValueOrNull(row);
        A remaining = apply(subtracting, key, record.value().oldValue(), before);
        A after = apply(adding, key, record.value().newValue(), remaining);
        long timestamp = row == null ? record.timestamp() : Math.max(record.timestamp(), row.timestamp());
        aggregates.update(record, after, timestamp, stored);
    }

    private static <K, V, A> @Nullable A apply(
            AggregateStep<K, V, A> step, K key, @Nullable V value, @Nullable A aggregate) {
        return value == null ? aggregate : step.apply(key, value, aggregate);
    }
}
