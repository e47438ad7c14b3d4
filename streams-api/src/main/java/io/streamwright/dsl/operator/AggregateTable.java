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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subtracts a row's old value from its group's aggregate, and adds the new value.
 *
 * <p>Confined to the task's thread.
 */
public final class AggregateTable<K, V, A> extends TableProcessor<K, Change<V>, K, A> {
    private static final Logger logger = LoggerFactory.getLogger(AggregateTable.class);

    private final AggregateStep<K, V, A> adding;
    private final AggregateStep<K, V, A> subtracting;

    /** Tests for an aggregate that is known to hold no row. */
    private final Predicate<A> isEmpty;

    private boolean hasWarned;

    private AggregateTable(
            AggregateStep<K, V, A> adding, AggregateStep<K, V, A> subtracting, Predicate<A> isEmpty, TableRole role) {
        super(role);
        this.isEmpty = isEmpty;
        this.adding = adding;
        this.subtracting = subtracting;
    }

    /** Returns the processor supplier for {@code KGroupedTable.count}. */
    public static <K, V> ProcessorSupplier<K, Change<V>, K, Change<Long>> counting(TableRole role) {
        AggregateStep<K, V, Long> adding = (_, _, count) -> count == null ? 1 : count + 1;
        AggregateStep<K, V, Long> subtracting = (_, _, count) -> count == null ? null : count - 1;
        return () -> new AggregateTable<>(adding, subtracting, count -> count <= 0, role);
    }

    /**
     * Returns the processor supplier for {@code KGroupedTable.aggregate}.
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
        return () -> new AggregateTable<>(adding, subtracting, _ -> false, role);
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
        return () -> new AggregateTable<>(adding, subtracting, _ -> false, role);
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
        if (record.value().oldValue() != null && (before == null || isEmpty.test(before))) {
            warnOfEmptyGroup();
        }
        A remaining = apply(subtracting, key, record.value().oldValue(), before);
        A after = apply(adding, key, record.value().newValue(), remaining);
        long timestamp = row == null ? record.timestamp() : Math.max(record.timestamp(), row.timestamp());
        aggregates.update(record, after, timestamp, stored);
    }

    /** A group with a time to live is meant to forget its rows. */
    private void warnOfEmptyGroup() {
        if (!hasWarned && role.timeToLiveMs().isEmpty()) {
            hasWarned = true;
            logger.warn(
                    "task={} store {} subtracts a row from a group that has none, so its results may be wrong. The logic before it may have"
                            + " changed, or an aggregator may have returned null too early. Rename the store to rebuild it",
                    context().taskId(),
                    role.store().orElseThrow());
        }
    }

    private static <K, V, A> @Nullable A apply(
            AggregateStep<K, V, A> step, K key, @Nullable V value, @Nullable A aggregate) {
        return value == null ? aggregate : step.apply(key, value, aggregate);
    }
}
