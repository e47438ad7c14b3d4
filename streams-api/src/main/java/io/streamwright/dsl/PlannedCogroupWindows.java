package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.window.AggregateWindows;
import io.streamwright.dsl.operator.window.Windowing;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.WindowedSettings;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.TimeWindowedCogroupedKStream;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.WindowStore;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Implements {@code TimeWindowedCogroupedKStream} by adding each aggregation to the DSL's logical plan. */
record PlannedCogroupWindows<K extends @Nullable Object, V extends @Nullable Object>(
        PlannedCogroup<K, V> streams, Windowing windowing) implements TimeWindowedCogroupedKStream<K, V> {

    @Override
    public KTable<Windowed<K>, V> aggregate(
            Initializer<V> initializer, Named named, Materialized<K, V, WindowStore<Bytes, byte[]>> materialized) {
        requireNonNull(initializer, "initializer cannot be null");
        WindowedSettings<K, V, ?> settings = WindowedSettings.ofWindows(materialized);
        SerdePair<K, V> known = settings.serdes();
        EmitStrategy emission = EmitStrategy.onWindowUpdate();
        return streams.aggregate(
                named,
                settings.givenName(),
                storeName -> settings.in(storeName, known, windowing, emission).inWindows(windowing.definition()),
                new SerdePair<>(PlannedTimeWindows.windowed(known.key(), windowing), known.value()),
                Optional.of(PlannedTimeWindows.closing(windowing, emission)),
                (aggregator, role) -> AggregateWindows.aggregating(
                        windowing, emission, AggregateStep.adding(initializer, aggregator), role));
    }
}
