package io.streamwright.kstream;

import io.streamwright.state.KeyValueStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A table regrouped for aggregation. When a row changes, its old value is subtracted from its group's aggregate and its
 * new value is added. An aggregate has the highest timestamp of its updates.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <V> the values
 */
public interface KGroupedTable<K extends @Nullable Object, V extends @Nullable Object> {

    /** Counts the rows of each group. */
    default KTable<K, Long> count(Materialized<K, Long, KeyValueStore<Bytes, byte[]>> materialized) {
        return count(Named.unnamed(), materialized);
    }

    /**
     * Counts the rows of each group.
     *
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<K, Long> count(Named named, Materialized<K, Long, KeyValueStore<Bytes, byte[]>> materialized);

    /** Counts the rows of each group. */
    default KTable<K, Long> count() {
        return count(Named.unnamed());
    }

    /** Counts the rows of each group. {@code named} sets the operator's name. */
    default KTable<K, Long> count(Named named) {
        return count(named, Materialized.with(null, null));
    }

    /** Combines the values of each group into one. */
    default KTable<K, V> reduce(
            Reducer<V> adder, Reducer<V> subtractor, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return reduce(adder, subtractor, Named.unnamed(), materialized);
    }

    /**
     * Combines the values of each group into one. A group's first value becomes its initial aggregate.
     *
     * @param adder adds a row's new value to the aggregate
     * @param subtractor subtracts a row's old value from the aggregate
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<K, V> reduce(
            Reducer<V> adder,
            Reducer<V> subtractor,
            Named named,
            Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized);

    /** Combines the values of each group into one. */
    default KTable<K, V> reduce(Reducer<V> adder, Reducer<V> subtractor) {
        return reduce(adder, subtractor, Materialized.with(null, null));
    }

    /** Aggregates the rows of each group. */
    default <VR extends @Nullable Object> KTable<K, VR> aggregate(
            Initializer<VR> initializer,
            Aggregator<? super K, ? super V, VR> adder,
            Aggregator<? super K, ? super V, VR> subtractor,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, adder, subtractor, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the rows of each group.
     *
     * @param initializer provides the initial aggregate, also after the key was deleted
     * @param adder adds a row's new value
     * @param subtractor subtracts a row's old value
     * @param materialized configures the result's state store
     */
    <VR extends @Nullable Object> KTable<K, VR> aggregate(
            Initializer<VR> initializer,
            Aggregator<? super K, ? super V, VR> adder,
            Aggregator<? super K, ? super V, VR> subtractor,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Aggregates the rows of each group. */
    default <VR extends @Nullable Object> KTable<K, VR> aggregate(
            Initializer<VR> initializer,
            Aggregator<? super K, ? super V, VR> adder,
            Aggregator<? super K, ? super V, VR> subtractor) {
        return aggregate(initializer, adder, subtractor, Named.unnamed());
    }

    /** Aggregates the rows of each group. {@code named} sets the operator's name. */
    default <VR extends @Nullable Object> KTable<K, VR> aggregate(
            Initializer<VR> initializer,
            Aggregator<? super K, ? super V, VR> adder,
            Aggregator<? super K, ? super V, VR> subtractor,
            Named named) {
        return aggregate(initializer, adder, subtractor, named, Materialized.with(null, null));
    }
}
