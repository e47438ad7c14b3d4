package io.streamwright.dsl.operator;

import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.Reducer;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.StoredRow;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds each record of a stream to the aggregate of its key.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys
 * @param <V> the values
 * @param <A> the aggregates
 */
public final class AggregateStream<K, V, A> extends TableProcessor<@Nullable K, @Nullable V, K, A> {
    private static final Logger logger = LoggerFactory.getLogger(AggregateStream.class);

    private final AggregateStep<K, V, A> adding;

    private AggregateStream(AggregateStep<K, V, A> adding, TableRole role) {
        super(role);
        this.adding = adding;
    }

    /**
     * Returns the processor supplier for {@code KGroupedStream.aggregate}.
     *
     * @param role names the result's store and says how its updates are forwarded
     */
    public static <K, V, A> ProcessorSupplier<@Nullable K, @Nullable V, K, Change<A>> aggregating(
            Initializer<A> initializer, Aggregator<? super K, ? super V, A> aggregator, TableRole role) {
        return adding(AggregateStep.adding(initializer, aggregator), role);
    }

    /**
     * Returns the processor supplier for {@code KGroupedStream.reduce}.
     *
     * @param role names the result's store and says how its updates are forwarded
     */
    public static <K, V> ProcessorSupplier<@Nullable K, @Nullable V, K, Change<V>> reducing(
            Reducer<V> reducer, TableRole role) {
        return adding(AggregateStep.adding(reducer), role);
    }

    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, V, A> ProcessorSupplier<@Nullable K, @Nullable V, K, Change<A>> adding(
            AggregateStep<K, V, A> adding, TableRole role) {
        return () -> new AggregateStream<>(adding, role);
    }

    @Override
    Optional<AggregateStep<?, ?, ?>> aggregation() {
        return Optional.of(adding);
    }

    @Override
    public void process(Record<@Nullable K, @Nullable V> record) {
        K key = record.key();
        V value = record.value();
        if (key == null || value == null) {
            DroppedRecords.report(logger, context(), "an aggregation's record needs a key and a value");
            return;
        }
        StoredTable<K, A> aggregates = Objects.requireNonNull(table, "store of an aggregation");
        StoredRow<K, A> stored = aggregates.row(key, record.timestamp());
        A before = stored.value();
        A after = adding.apply(key, value, before);
        long timestamp = before == null ? record.timestamp() : Math.max(record.timestamp(), stored.timestamp());
        @SuppressWarnings("NullAway") // the key was checked above, and withKey() would copy the record
        Record<K, ?> keyed = record;
        aggregates.update(keyed, after, timestamp, stored);
    }
}
