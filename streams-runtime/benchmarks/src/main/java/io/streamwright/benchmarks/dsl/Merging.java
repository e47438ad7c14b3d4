package io.streamwright.benchmarks.dsl;

import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Merger;
import io.streamwright.kstream.Reducer;

/** Declares how partial aggregates merge, for an engine that combines before a repartition. */
public interface Merging {
    /** Leaves the program as it is written for Kafka Streams. */
    Merging UNDECLARED = new Merging() {};

    default <V> Reducer<V> of(Reducer<V> reducer) {
        return reducer;
    }

    default <K, V, A> Aggregator<K, V, A> of(Aggregator<K, V, A> aggregator, Merger<K, A> merger) {
        return aggregator;
    }
}
