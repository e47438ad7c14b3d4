package io.streamwright.kstream;

import io.streamwright.state.SessionStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Cogrouped streams that are aggregated per key and session window (KIP-150). Each stream has its own aggregator;
 * sessions and stream time are shared. A record is dropped if its key is null, or if stream time has passed its
 * session's end plus the inactivity gap and grace period.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <V> the aggregates
 */
public interface SessionWindowedCogroupedKStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Aggregates the records of each key and session. */
    default KTable<Windowed<K>, V> aggregate(Initializer<V> initializer, Merger<? super K, V> sessionMerger) {
        return aggregate(initializer, sessionMerger, Named.unnamed());
    }

    /** Aggregates the records of each key and session. {@code named} prefixes the processor names. */
    default KTable<Windowed<K>, V> aggregate(
            Initializer<V> initializer, Merger<? super K, V> sessionMerger, Named named) {
        return aggregate(initializer, sessionMerger, named, Materialized.with(null, null));
    }

    /** Aggregates the records of each key and session. */
    default KTable<Windowed<K>, V> aggregate(
            Initializer<V> initializer,
            Merger<? super K, V> sessionMerger,
            Materialized<K, V, SessionStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, sessionMerger, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the records of each key and session.
     *
     * @param sessionMerger combines the aggregates of two sessions that a record connects
     * @param named the prefix of the processor names
     * @param materialized configures the state store; unset serdes fall back to the configured defaults, not to those
     *     of the streams
     */
    KTable<Windowed<K>, V> aggregate(
            Initializer<V> initializer,
            Merger<? super K, V> sessionMerger,
            Named named,
            Materialized<K, V, SessionStore<Bytes, byte[]>> materialized);
}
