package io.streamwright.benchmarks.trial;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.benchmarks.dsl.DslApplication;
import io.streamwright.benchmarks.dsl.Merging;
import io.streamwright.benchmarks.dsl.NexmarkQueries;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.CombinableAggregator;
import io.streamwright.kstream.CombinableReducer;
import io.streamwright.kstream.Merger;
import io.streamwright.kstream.Reducer;
import java.util.Properties;

/** Runs a query of Nexmark with the opt-in features: combining, aggregates as objects and hand-over. */
final class Combining implements Merging {
    private Combining() {}

    static AutoCloseable start(Trial trial, Properties settings) {
        settings.setProperty(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, "true");
        settings.setProperty(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG, "true");
        settings.putIfAbsent(StreamsConfig.REPARTITION_HAND_OVER_CONFIG, "true");
        StreamsBuilder builder = new StreamsBuilder();
        NexmarkQueries.addTo(
                builder,
                trial.input().pipeline(),
                trial.inputTopic(),
                trial.outputTopic(),
                trial.grace(),
                new Combining());
        return DslApplication.start(builder, trial, settings);
    }

    @Override
    public <V> Reducer<V> of(Reducer<V> reducer) {
        return CombinableReducer.of(reducer);
    }

    @Override
    public <K, V, A> Aggregator<K, V, A> of(Aggregator<K, V, A> aggregator, Merger<K, A> merger) {
        return CombinableAggregator.of(aggregator, merger);
    }
}
