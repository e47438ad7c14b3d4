package io.streamwright.kstream;

import io.streamwright.state.SessionStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A stream grouped by key and session for aggregation. A record starts a new session or merges those within the
 * inactivity gap. It is dropped if its key is null, or if stream time has passed its session's end plus the gap and
 * grace period.
 *
 * <p>When a session's bounds change, the replaced sessions are deleted before the new one is added. An aggregate's
 * timestamp is the end of its session.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys of the groups
 * @param <V> the values
 */
public interface SessionWindowedKStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Counts the records of each key and session. */
    default KTable<Windowed<K>, Long> count() {
        return count(Named.unnamed());
    }

    /** Counts the records of each key and session. {@code named} sets the operator's name. */
    KTable<Windowed<K>, Long> count(Named named);

    /** Counts the records of each key and session. */
    default KTable<Windowed<K>, Long> count(Materialized<K, Long, SessionStore<Bytes, byte[]>> materialized) {
        return count(Named.unnamed(), materialized);
    }

    /**
     * Counts the records of each key and session.
     *
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<Windowed<K>, Long> count(Named named, Materialized<K, Long, SessionStore<Bytes, byte[]>> materialized);

    /** Combines the values of each key and session into one. */
    default KTable<Windowed<K>, V> reduce(Reducer<V> reducer) {
        return reduce(reducer, Named.unnamed());
    }

    /** Combines the values of each key and session into one. {@code named} sets the operator's name. */
    default KTable<Windowed<K>, V> reduce(Reducer<V> reducer, Named named) {
        return reduce(reducer, named, Materialized.with(null, null));
    }

    /** Combines the values of each key and session into one. */
    default KTable<Windowed<K>, V> reduce(
            Reducer<V> reducer, Materialized<K, V, SessionStore<Bytes, byte[]>> materialized) {
        return reduce(reducer, Named.unnamed(), materialized);
    }

    /**
     * Combines the values of each key and session into one. A session's first value becomes its initial aggregate.
     *
     * @param reducer combines the current aggregate with a new value, or the aggregates of two merging sessions
     * @param named the operator's name
     * @param materialized configures the result's state store
     */
    KTable<Windowed<K>, V> reduce(
            Reducer<V> reducer, Named named, Materialized<K, V, SessionStore<Bytes, byte[]>> materialized);

    /** Aggregates the records of each key and session. */
    default <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Merger<? super K, VOut> sessionMerger) {
        return aggregate(initializer, aggregator, sessionMerger, Named.unnamed());
    }

    /** Aggregates the records of each key and session. {@code named} sets the operator's name. */
    default <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Merger<? super K, VOut> sessionMerger,
            Named named) {
        return aggregate(initializer, aggregator, sessionMerger, named, Materialized.with(null, null));
    }

    /** Aggregates the records of each key and session. */
    default <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Merger<? super K, VOut> sessionMerger,
            Materialized<K, VOut, SessionStore<Bytes, byte[]>> materialized) {
        return aggregate(initializer, aggregator, sessionMerger, Named.unnamed(), materialized);
    }

    /**
     * Aggregates the records of each key and session.
     *
     * @param aggregator also called for null values; a null result deletes the session
     * @param sessionMerger combines two aggregates; also called with the initial aggregate and the first session that a
     *     record joins
     * @param materialized configures the result's state store
     */
    <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Merger<? super K, VOut> sessionMerger,
            Named named,
            Materialized<K, VOut, SessionStore<Bytes, byte[]>> materialized);

    /**
     * Returns this windowed stream with the given emit strategy. A session accepts no more records once its final
     * result is emitted.
     */
    SessionWindowedKStream<K, V> emitStrategy(EmitStrategy emitStrategy);
}
