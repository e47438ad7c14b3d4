package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.distinct.DistinctRecords;
import io.streamwright.dsl.operator.distinct.Distinctness;
import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.settings.DistinctSettings;
import io.streamwright.dsl.settings.NamedSettings;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KeyValueMapper;
import io.streamwright.kstream.Named;
import io.streamwright.state.StoreBuilder;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Adds a {@code distinct} operator, which drops duplicate records from {@code stream}, to the DSL's logical plan.
 *
 * @param windowMs the maximum timestamp difference between duplicates
 */
record PlannedDistinct<K extends @Nullable Object, V extends @Nullable Object>(
        PlannedStream<K, V> stream, long windowMs) {
    private static final String PREFIX = "KSTREAM-DISTINCT-";
    private static final long LONGEST_MS = Long.MAX_VALUE / 4;

    /**
     * Validates the deduplication window and creates the operator's description.
     *
     * @throws IllegalArgumentException if the window is shorter than a millisecond, or longer than a store can keep
     */
    static <K extends @Nullable Object, V extends @Nullable Object> PlannedDistinct<K, V> of(
            PlannedStream<K, V> stream, Duration window) {
        boolean isTooLong =
                requireNonNull(window, "window cannot be null").compareTo(Duration.ofMillis(LONGEST_MS)) > 0;
        if (isTooLong || window.toMillis() < 1) {
            throw new IllegalArgumentException("distinct() cannot compare records " + window
                    + " apart: give at least one millisecond, and no more than " + Duration.ofMillis(LONGEST_MS));
        }
        return new PlannedDistinct<>(stream, window.toMillis());
    }

    /**
     * Adds the {@code distinct} operator to the logical plan and returns the deduplicated stream. The input is
     * repartitioned first if its keys may have changed.
     *
     * @param identities extracts the value by which records are compared to detect duplicates
     * @param fallback the serde of that value if {@code settings} has none; null for the configured default
     * @param values declares whether the rows are ids or keys
     */
    <I extends @Nullable Object> KStream<K, V> by(
            KeyValueMapper<? super K, ? super V, ? extends I> identities,
            Named named,
            DistinctSettings<I> settings,
            @Nullable Serde<I> fallback,
            Serde<byte[]> values) {
        requireNonNull(identities, "identity cannot be null");
        PlanRecorder recorder = stream.recorder();
        String given = NamedSettings.nameOf(named);
        String store = settings.givenName() != null ? settings.givenName() : recorder.storeName(PREFIX);
        Distinctness distinctness = settings.distinctness(store, windowMs);
        int parent = stream.rekeyed()
                ? stream.byKey(recorder.route(given != null ? given : store), stream.serdes())
                        .id()
                : stream.origin();
        String node = recorder.nodeName(given, PREFIX);
        Serde<I> serde = settings.serde() != null ? settings.serde() : fallback;
        StoreBuilder<?> builder = settings.builder(store, distinctness, serde, values);
        StepWork work = new StepWork.ByKey(
                StoredSupplier.of(DistinctRecords.by(store, distinctness, identities), List.of(builder)));
        StreamStep step = recorder.step(node, List.of(parent), Effect.OPAQUE, work);
        return stream.after(step, stream.serdes(), false);
    }
}
