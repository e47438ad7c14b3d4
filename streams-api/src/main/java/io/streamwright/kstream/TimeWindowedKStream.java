package io.streamwright.kstream;

import io.streamwright.state.WindowStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A stream grouped by key and time window for aggregation. A record updates every open window that contains its
 * timestamp; a window closes when stream time passes its end plus the grace period. Records with a null key are
 * dropped. An aggregate has the highest timestamp of its records.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <V> the values
 */
public interface TimeWindowedKStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Counts the records of each key and window. */
    default KTable<Windowed<K>, Long> count() {
        return count(Named.unnamed());
    }

    /** Counts the records of each key and window. {@code named} sets the operator's name. */
    KTable<Windowed<K>, Long> count(Named named);

    /** Counts the records of each key and window. */
    default KTable<Windowed<K>, Long> count(Materialized<K, Long, WindowStore<Bytes, byte[]>> materialized) {
        return count(Named.unnamed(), materialized);
    }

    /**
     * Counts the records of each key and window.
     *
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<Windowed<K>, Long> count(Named named, Materialized<K, Long, WindowStore<Bytes, byte[]>> materialized);

    /** Combines the values of each key and window into one. */
    default KTable<Windowed<K>, V> reduce(Reducer<V> reducer) {
        return reduce(reducer, Named.unnamed());
    }

    /** Combines the values of each key and window into one. {@code named} sets the operator's name. */
    default KTable<Windowed<K>, V> reduce(Reducer<V> reducer, Named named) {
        return reduce(reducer, named, Materialized.with(null, null));
    }

    /** Combines the values of each key and window into one. */
    default KTable<Windowed<K>, V> reduce(
            Reducer<V> reducer, Materialized<K, V, WindowStore<Bytes, byte[]>> materialized) {
        return reduce(reducer, Named.unnamed(), materialized);
    }

    /**
     * Combines the values of each key and window into one. A window's first value becomes its initial aggregate.
     *
     * @param reducer combines the current aggregate with a new value
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<Windowed<K>, V> reduce(
            Reducer<V> reducer, Named named, Materialized<K, V, WindowStore<Bytes, byte[]>> materialized);

    /** Aggregates the records of each key and window. */
    default <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer, Aggregator<? super K, ? super V, VOut> aggregator) {
        return aggregate(initializer, aggregator, Named.unnamed());
    }

    /** Aggregates the records of each key and window. {@code named} sets the operator's name. */
    default <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer, Aggregator<? super K, ? super V, VOut> aggregator, Named named) {
        return aggregate(initializer, aggregator, named, Materialized.with(null, null));
    }

    /** Aggregates the records of each key and window. */
    default <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Materialized<K, VOut, WindowStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, aggregator, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the records of each key and window.
     *
     * @param aggregator also called for null values
     * @param materialized configures the result's state store
     */
    <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Named named,
            Materialized<K, VOut, WindowStore<Bytes, byte[]>> materialized);

    /**
     * Returns this windowed stream with the given emit strategy.
     *
     * @throws IllegalArgumentException if final results are requested for windows that never close
     */
    TimeWindowedKStream<K, V> emitStrategy(EmitStrategy emitStrategy);
}
