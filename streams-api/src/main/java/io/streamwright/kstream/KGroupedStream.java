package io.streamwright.kstream;

import io.streamwright.state.KeyValueStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A stream grouped by key for aggregation. Records with a null key or value are dropped. An aggregate has the highest
 * timestamp of its records.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <V> the values
 */
public interface KGroupedStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Counts the records of each key. */
    default KTable<K, Long> count() {
        return count(Named.unnamed());
    }

    /** Counts the records of each key. {@code named} sets the operator's name. */
    KTable<K, Long> count(Named named);

    /** Counts the records of each key. */
    default KTable<K, Long> count(Materialized<K, Long, KeyValueStore<Bytes, byte[]>> materialized) {
        return count(Named.unnamed(), materialized);
    }

    /**
     * Counts the records of each key.
     *
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<K, Long> count(Named named, Materialized<K, Long, KeyValueStore<Bytes, byte[]>> materialized);

    /** Combines the values of each key into one. */
    default KTable<K, V> reduce(Reducer<V> reducer) {
        return reduce(reducer, Materialized.with(null, null));
    }

    /** Combines the values of each key into one. */
    default KTable<K, V> reduce(Reducer<V> reducer, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return reduce(reducer, Named.unnamed(), materialized);
    }

    /**
     * Combines the values of each key into one. A key's first value becomes its initial aggregate.
     *
     * @param reducer combines the current aggregate with a new value
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<K, V> reduce(Reducer<V> reducer, Named named, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized);

    /** Aggregates the records of each key. */
    default <VOut extends @Nullable Object> KTable<K, VOut> aggregate(
            Initializer<VOut> initializer, Aggregator<? super K, ? super V, VOut> aggregator) {
        return aggregate(initializer, aggregator, Materialized.with(null, null));
    }

    /** Aggregates the records of each key. */
    default <VOut extends @Nullable Object> KTable<K, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Materialized<K, VOut, KeyValueStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, aggregator, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the records of each key.
     *
     * @param initializer provides the initial aggregate, also after the key was deleted
     * @param materialized configures the result's state store
     */
    <VOut extends @Nullable Object> KTable<K, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Named named,
            Materialized<K, VOut, KeyValueStore<Bytes, byte[]>> materialized);

    /** Windows the records so that they are aggregated per key and time window. */
    <W extends Window> TimeWindowedKStream<K, V> windowedBy(Windows<W> windows);

    /**
     * Windows the records so that they are aggregated per key and sliding window. Records with a null key or value are
     * dropped.
     */
    TimeWindowedKStream<K, V> windowedBy(SlidingWindows windows);

    /** Windows the records so that they are aggregated per key and session. */
    SessionWindowedKStream<K, V> windowedBy(SessionWindows windows);

    /**
     * Starts a cogroup, which aggregates several grouped streams into one table (KIP-150).
     *
     * @param aggregator adds a record of this stream to the aggregate
     */
    <VOut extends @Nullable Object> CogroupedKStream<K, VOut> cogroup(
            Aggregator<? super K, ? super V, VOut> aggregator);
}
