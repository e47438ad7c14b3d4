package io.streamwright.kstream;

import io.streamwright.state.KeyValueStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Several grouped streams that are aggregated into one table (KIP-150). Each stream has its own aggregator, and they
 * share one aggregate per key in a single store. Records with a null key or value are dropped. An aggregate has the
 * highest timestamp of its records.
 *
 * <p>The input topics must have the same number of partitions, except for streams whose keys may have changed, which
 * are repartitioned.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <VOut> the aggregates
 */
public interface CogroupedKStream<K extends @Nullable Object, VOut extends @Nullable Object> {

    /**
     * Adds a stream, or replaces its aggregator if it was already added.
     *
     * @return this object
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <V extends @Nullable Object> CogroupedKStream<K, VOut> cogroup(
            KGroupedStream<K, V> groupedStream, Aggregator<? super K, ? super V, VOut> aggregator);

    /** Aggregates the records of each key. */
    default KTable<K, VOut> aggregate(Initializer<VOut> initializer) {
        return aggregate(initializer, Named.unnamed());
    }

    /** Aggregates the records of each key, using {@code named} as the prefix of the processor names. */
    default KTable<K, VOut> aggregate(Initializer<VOut> initializer, Named named) {
        return aggregate(initializer, named, Materialized.with(null, null));
    }

    /** Aggregates the records of each key. */
    default KTable<K, VOut> aggregate(
            Initializer<VOut> initializer, Materialized<K, VOut, KeyValueStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the records of each key.
     *
     * @param initializer provides the initial aggregate, also after the key was deleted
     * @param named the prefix of the processor names
     * @param materialized configures the state store; unset serdes fall back to the configured defaults, not to those
     *     of the streams
     */
    KTable<K, VOut> aggregate(
            Initializer<VOut> initializer,
            Named named,
            Materialized<K, VOut, KeyValueStore<Bytes, byte[]>> materialized);

    /** Windows the records so that they are aggregated per key and time window. */
    <W extends Window> TimeWindowedCogroupedKStream<K, VOut> windowedBy(Windows<W> windows);

    /**
     * Windows the records so that they are aggregated per key and sliding window. Records with a null key or value are
     * dropped.
     */
    TimeWindowedCogroupedKStream<K, VOut> windowedBy(SlidingWindows windows);

    /** Windows the records so that they are aggregated per key and session. */
    SessionWindowedCogroupedKStream<K, VOut> windowedBy(SessionWindows windows);
}
