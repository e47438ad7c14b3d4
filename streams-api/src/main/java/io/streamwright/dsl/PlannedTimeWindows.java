package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.operator.combine.Combiner;
import io.streamwright.dsl.operator.window.AggregateWindows;
import io.streamwright.dsl.operator.window.DefaultWindowedSerde;
import io.streamwright.dsl.operator.window.Windowing;
import io.streamwright.dsl.operator.window.WindowingDeserializer;
import io.streamwright.dsl.plan.Combining;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.WindowedSettings;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Reducer;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.TimeWindowedSerializer;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.WindowStore;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Implements {@code TimeWindowedKStream} by adding each aggregation to the DSL's logical plan. */
record PlannedTimeWindows<K extends @Nullable Object, V extends @Nullable Object>(
        PlannedGroupedStream<K, V> grouped, Windowing windowing, EmitStrategy emission)
        implements TimeWindowedKStream<K, V> {

    @Override
    public KTable<Windowed<K>, Long> count(Named named) {
        return countIn(named, Materialized.with(null, null));
    }

    @Override
    public KTable<Windowed<K>, Long> count(
            Named named, Materialized<K, Long, WindowStore<Bytes, byte[]>> materialized) {
        WindowedSettings<K, Long, ?> settings = WindowedSettings.ofWindows(materialized);
        if (settings.givenName() == null && !windowing.isSliding()) {
            grouped.takeNumber();
        }
        return countIn(named, materialized);
    }

    private KTable<Windowed<K>, Long> countIn(
            Named named, Materialized<K, Long, WindowStore<Bytes, byte[]>> materialized) {
        AggregateStep<K, V, Long> adding = AggregateStep.counting();
        SerdePair<K, Long> fallback = new SerdePair<>(grouped.serdes().key(), Serdes.Long());
        return aggregateIn(
                PlannedGroupedStream.AGGREGATE, named, materialized, fallback, adding, Optional.of(Combiner.COUNT));
    }

    @Override
    public KTable<Windowed<K>, V> reduce(
            Reducer<V> reducer, Named named, Materialized<K, V, WindowStore<Bytes, byte[]>> materialized) {
        AggregateStep<K, V, V> adding = AggregateStep.adding(requireNonNull(reducer, "reducer cannot be null"));
        return aggregateIn(
                PlannedGroupedStream.REDUCE, named, materialized, grouped.serdes(), adding, Combiner.of(reducer));
    }

    @Override
    public <VOut extends @Nullable Object> KTable<Windowed<K>, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Named named,
            Materialized<K, VOut, WindowStore<Bytes, byte[]>> materialized) {
        AggregateStep<K, V, VOut> adding = AggregateStep.adding(
                requireNonNull(initializer, "initializer cannot be null"),
                requireNonNull(aggregator, "aggregator cannot be null"));
        SerdePair<K, VOut> fallback = new SerdePair<>(grouped.serdes().key(), null);
        return aggregateIn(
                PlannedGroupedStream.AGGREGATE,
                named,
                materialized,
                fallback,
                adding,
                Combiner.of(initializer, aggregator));
    }

    private <A extends @Nullable Object> KTable<Windowed<K>, A> aggregateIn(
            String prefix,
            Named named,
            Materialized<K, A, WindowStore<Bytes, byte[]>> materialized,
            SerdePair<K, A> fallback,
            AggregateStep<K, V, A> adding,
            Optional<Combiner> combiner) {
        WindowedSettings<K, A, ?> settings = WindowedSettings.ofWindows(materialized);
        SerdePair<K, A> known = settings.serdes().or(fallback);
        return grouped.aggregate(
                prefix,
                named,
                settings.givenName(),
                storeName -> settings.in(storeName, known, windowing, emission).inWindows(windowing.definition()),
                new SerdePair<>(windowed(known.key(), windowing), known.value()),
                operation(adding),
                combiner.flatMap(functions -> windowing
                        .timeWindows()
                        .map(windows -> new Combining(
                                functions, Optional.of(windows), known.value(), operation(functions.merging())))));
    }

    private TableOperation operation(AggregateStep<?, ?, ?> adding) {
        return TableOperation.inWindows(
                closing(windowing, emission), role -> AggregateWindows.aggregating(windowing, emission, adding, role));
    }

    static WindowClosing closing(Windowing windowing, EmitStrategy emission) {
        return new WindowClosing(
                windowing.graceMs(),
                windowing.isSliding(),
                emission.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE,
                windowing::firstStartEndingAfter,
                stored -> windowing.startingAt(stored.start()));
    }

    /** Wraps a key serde, or the default one if null, in a time-windowed serde. */
    static <K extends @Nullable Object> Serde<Windowed<K>> windowed(@Nullable Serde<K> key, Windowing windowing) {
        return key == null
                ? DefaultWindowedSerde.ofWindows(windowing)
                : Serdes.serdeFrom(
                        new TimeWindowedSerializer<>(key.serializer()),
                        new WindowingDeserializer<>(key.deserializer(), windowing));
    }

    @Override
    public TimeWindowedKStream<K, V> emitStrategy(EmitStrategy emitStrategy) {
        requireNonNull(emitStrategy, "emitStrategy cannot be null");
        if (!windowing.close() && emitStrategy.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE) {
            throw new IllegalArgumentException(
                    "unlimited windows never close: there is no final result to wait for, take EmitStrategy.onWindowUpdate");
        }
        return new PlannedTimeWindows<>(grouped, windowing, emitStrategy);
    }
}
