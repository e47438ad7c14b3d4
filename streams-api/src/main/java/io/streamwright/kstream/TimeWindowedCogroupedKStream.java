package io.streamwright.kstream;

import io.streamwright.state.WindowStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Cogrouped streams that are aggregated per key and time window (KIP-150). Each stream has its own aggregator;
 * aggregates and stream time are shared. Records with a null key are dropped, and a window accepts no records once
 * stream time has passed its end plus the grace period.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <V> the aggregates
 */
public interface TimeWindowedCogroupedKStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Aggregates the records of each key and window. */
    default KTable<Windowed<K>, V> aggregate(Initializer<V> initializer) {
        return aggregate(initializer, Named.unnamed());
    }

    /** Aggregates the records of each key and window. {@code named} prefixes the processor names. */
    default KTable<Windowed<K>, V> aggregate(Initializer<V> initializer, Named named) {
        return aggregate(initializer, named, Materialized.with(null, null));
    }

    /** Aggregates the records of each key and window. */
    default KTable<Windowed<K>, V> aggregate(
            Initializer<V> initializer, Materialized<K, V, WindowStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the records of each key and window.
     *
     * @param named the prefix of the processor names
     * @param materialized configures the state store; unset serdes fall back to the configured defaults, not to those
     *     of the streams
     */
    KTable<Windowed<K>, V> aggregate(
            Initializer<V> initializer, Named named, Materialized<K, V, WindowStore<Bytes, byte[]>> materialized);
}
