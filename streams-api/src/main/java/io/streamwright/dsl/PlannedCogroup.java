package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.AggregateStream;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.operator.window.AggregateSessions;
import io.streamwright.dsl.operator.window.AggregateWindows;
import io.streamwright.dsl.operator.window.SessionMerge;
import io.streamwright.dsl.operator.window.Windowing;
import io.streamwright.dsl.plan.Cogroup;
import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.dsl.settings.MaterializedSettings;
import io.streamwright.dsl.settings.NamedSettings;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.WindowedSettings;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.CogroupedKStream;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Merger;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.SessionWindowedCogroupedKStream;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindowedCogroupedKStream;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.Windows;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.WindowStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link CogroupedKStream}. All of its aggregations share the repartition topics, which are named after the
 * first aggregation.
 *
 * <p>Not thread-safe.
 */
final class PlannedCogroup<K extends @Nullable Object, VOut extends @Nullable Object>
        implements CogroupedKStream<K, VOut> {
    static final String AGGREGATE = "COGROUPKSTREAM-AGGREGATE-";
    private static final String MERGE = "COGROUPKSTREAM-MERGE-";

    private final PlanRecorder recorder;
    private final Map<PlannedGroupedStream<K, ?>, Aggregator<? super K, Object, VOut>> streams = new LinkedHashMap<>();
    private final Map<PlannedGroupedStream<K, ?>, Repartition> repartitions = new LinkedHashMap<>();

    PlannedCogroup(PlanRecorder recorder) {
        this.recorder = recorder;
    }

    @Override
    @SuppressWarnings("unchecked") // each aggregator is called with records of its own stream
    public <V extends @Nullable Object> CogroupedKStream<K, VOut> cogroup(
            KGroupedStream<K, V> groupedStream, Aggregator<? super K, ? super V, VOut> aggregator) {
        requireNonNull(groupedStream, "grouped stream cannot be null");
        requireNonNull(aggregator, "aggregator cannot be null");
        if (!(groupedStream instanceof PlannedGroupedStream<K, V> planned)
                || planned.ungrouped().recorder() != recorder) {
            throw new IllegalArgumentException("only grouped streams of the same StreamsBuilder can be aggregated"
                    + " together, not " + groupedStream + ": it belongs to another topology");
        }
        streams.put(planned, (Aggregator<? super K, Object, VOut>) aggregator);
        return this;
    }

    @Override
    public KTable<K, VOut> aggregate(
            Initializer<VOut> initializer,
            Named named,
            Materialized<K, VOut, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(initializer, "initializer cannot be null");
        MaterializedSettings<K, VOut> settings = new MaterializedSettings<>(materialized);
        return aggregate(
                named,
                settings.givenName(),
                storeName -> settings.in(storeName, settings.serdes()),
                settings.serdes(),
                Optional.empty(),
                (aggregator, role) -> AggregateStream.aggregating(initializer, aggregator, role));
    }

    @Override
    public <W extends Window> TimeWindowedCogroupedKStream<K, VOut> windowedBy(Windows<W> windows) {
        return new PlannedCogroupWindows<>(this, Windowing.of(requireNonNull(windows, "windows cannot be null")));
    }

    @Override
    public TimeWindowedCogroupedKStream<K, VOut> windowedBy(SlidingWindows windows) {
        return new PlannedCogroupWindows<>(this, Windowing.of(requireNonNull(windows, "windows cannot be null")));
    }

    @Override
    public SessionWindowedCogroupedKStream<K, VOut> windowedBy(SessionWindows windows) {
        return new PlannedCogroupSessions<>(this, requireNonNull(windows, "windows cannot be null"));
    }

    /**
     * Adds the cogroup's aggregation to the logical plan and returns the result table. Each input stream gets its own
     * processor, and all share one store.
     *
     * @param givenStore the store name; null to generate one
     * @param keeping creates the store's definition from its name
     * @param known the serdes of the result
     * @param closing when windows close; empty if not windowed
     * @param work creates the processor supplier for one input stream
     */
    <KR extends @Nullable Object> KTable<KR, VOut> aggregate(
            Named named,
            @Nullable String givenStore,
            Function<String, Materialization> keeping,
            SerdePair<KR, VOut> known,
            Optional<WindowClosing> closing,
            BiFunction<Aggregator<? super K, Object, VOut>, TableRole, ProcessorSupplier<?, ?, ?, ?>> work) {
        String given = NamedSettings.nameOf(named);
        String storeName = givenStore != null ? givenStore : recorder.storeName(AGGREGATE);
        Materialization store = keeping.apply(storeName);
        List<Integer> origins = new ArrayList<>();
        streams.keySet().forEach(stream -> origins.add(origin(stream, topicPrefix(storeName, origins.size()))));

        List<Integer> steps = new ArrayList<>();
        for (Aggregator<? super K, Object, VOut> aggregator : streams.values()) {
            int index = steps.size();
            String name = recorder.nodeName(NamedSettings.suffixed(given, "-cogroup-agg-" + index), AGGREGATE);
            StepWork step = new StepWork.Cogrouped(role -> work.apply(aggregator, role), store);
            List<Integer> parent = List.of(origins.get(index));
            steps.add(recorder.step(name, parent, Effect.OPAQUE, step).id());
        }
        String merge = recorder.nodeName(NamedSettings.suffixed(given, "-cogroup-merge"), MERGE);
        Cogroup table = recorder.add(id -> new Cogroup(id, merge, steps, store, closing));
        return new PlannedTable<>(recorder, table.id(), known, givenStore);
    }

    /**
     * Returns the repartition topic prefix for the cogroup's input stream at {@code index}, if its grouping is unnamed.
     * The first such stream to be repartitioned uses {@code storeName}; later ones, which Kafka Streams rejects, append
     * the index.
     */
    private String topicPrefix(String storeName, int index) {
        boolean isTaken = streams.keySet().stream()
                .limit(index)
                .anyMatch(stream -> stream.ungrouped().rekeyed() && !stream.isNamed());
        return isTaken ? storeName + "-" + index : storeName;
    }

    /** Returns the id of the node that supplies the stream partitioned by key, repartitioning if necessary. */
    private int origin(PlannedGroupedStream<K, ?> stream, String topicPrefix) {
        if (!stream.ungrouped().rekeyed()) {
            return stream.ungrouped().origin();
        }
        Repartition before = repartitions.get(stream);
        Repartition step = stream.repartition(topicPrefix, before);
        repartitions.put(stream, step);
        return step.id();
    }

    /** Implements {@code TimeWindowedCogroupedKStream} by adding each aggregation to the DSL's logical plan. */
    private record PlannedCogroupWindows<K extends @Nullable Object, V extends @Nullable Object>(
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
                    storeName ->
                            settings.in(storeName, known, windowing, emission).inWindows(windowing.definition()),
                    new SerdePair<>(PlannedTimeWindows.windowed(known.key(), windowing), known.value()),
                    Optional.of(PlannedTimeWindows.closing(windowing, emission)),
                    (aggregator, role) -> AggregateWindows.aggregating(
                            windowing, emission, AggregateStep.adding(initializer, aggregator), role));
        }
    }

    /** Implements {@code SessionWindowedCogroupedKStream} by adding each aggregation to the DSL's logical plan. */
    private record PlannedCogroupSessions<K extends @Nullable Object, V extends @Nullable Object>(
            PlannedCogroup<K, V> streams, SessionWindows windows) implements SessionWindowedCogroupedKStream<K, V> {

        @Override
        public KTable<Windowed<K>, V> aggregate(
                Initializer<V> initializer,
                Merger<? super K, V> sessionMerger,
                Named named,
                Materialized<K, V, SessionStore<Bytes, byte[]>> materialized) {
            SessionMerge<K, V> merge = SessionMerge.aggregating(
                    requireNonNull(initializer, "initializer cannot be null"),
                    requireNonNull(sessionMerger, "sessionMerger cannot be null"));
            WindowedSettings<K, V, ?> settings = WindowedSettings.ofSessions(materialized);
            SerdePair<K, V> known = settings.serdes();
            EmitStrategy emission = EmitStrategy.onWindowUpdate();
            return streams.aggregate(
                    named,
                    settings.givenName(),
                    storeName -> settings.in(storeName, known, windows, emission)
                            .inWindows(PlannedSessions.definition(windows)),
                    new SerdePair<>(PlannedSessions.windowed(known.key()), known.value()),
                    Optional.of(PlannedSessions.closing(windows, emission)),
                    (aggregator, role) -> AggregateSessions.aggregating(
                            windows, emission, merge, AggregateStep.adding(aggregator), role));
        }
    }
}
