package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.AggregateStream;
import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.operator.combine.Combiner;
import io.streamwright.dsl.operator.window.Windowing;
import io.streamwright.dsl.plan.Aggregation;
import io.streamwright.dsl.plan.Combining;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.RepartitionRoute;
import io.streamwright.dsl.settings.GroupedSettings;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.dsl.settings.MaterializedSettings;
import io.streamwright.dsl.settings.NamedSettings;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.CogroupedKStream;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Reducer;
import io.streamwright.kstream.SessionWindowedKStream;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windows;
import io.streamwright.state.KeyValueStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link KGroupedStream}. If keys may have changed, each aggregation gets its own repartition topic, except
 * that the aggregations of a named grouping share one.
 *
 * <p>Not thread-safe.
 */
final class PlannedGroupedStream<K extends @Nullable Object, V extends @Nullable Object>
        implements KGroupedStream<K, V> {
    static final String AGGREGATE = "KSTREAM-AGGREGATE-";
    static final String REDUCE = "KSTREAM-REDUCE-";

    private final PlanRecorder recorder;
    private final PlannedStream<K, V> stream;
    private final SerdePair<K, V> serdes;
    private final @Nullable String name;
    private @Nullable Repartition shared;

    PlannedGroupedStream(PlannedStream<K, V> stream, GroupedSettings<K, V> settings) {
        this.recorder = stream.recorder();
        this.stream = stream;
        this.serdes = settings.serdes();
        this.name = settings.name();
    }

    @Override
    public KTable<K, Long> count(Named named) {
        return countIn(named, Materialized.with(null, null));
    }

    @Override
    public KTable<K, Long> count(Named named, Materialized<K, Long, KeyValueStore<Bytes, byte[]>> materialized) {
        if (new MaterializedSettings<>(materialized).givenName() == null) {
            takeNumber();
        }
        return countIn(named, materialized);
    }

    /**
     * Advances the counter that numbers generated names, where Kafka Streams generates a store name that it does not
     * use. Later node, store and topic names thus match those of Kafka Streams.
     */
    void takeNumber() {
        recorder.storeName(AGGREGATE);
    }

    SerdePair<K, V> serdes() {
        return serdes;
    }

    private KTable<K, Long> countIn(Named named, Materialized<K, Long, KeyValueStore<Bytes, byte[]>> materialized) {
        return aggregateIn(
                AGGREGATE,
                named,
                materialized,
                new SerdePair<>(serdes.key(), Serdes.Long()),
                role -> AggregateStream.adding(AggregateStep.<K, V>counting(), role),
                Optional.of(Combiner.COUNT));
    }

    @Override
    public KTable<K, V> reduce(
            Reducer<V> reducer, Named named, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(reducer, "reducer cannot be null");
        return aggregateIn(
                REDUCE,
                named,
                materialized,
                serdes,
                role -> AggregateStream.reducing(reducer, role),
                Combiner.of(reducer));
    }

    @Override
    public <VOut extends @Nullable Object> KTable<K, VOut> aggregate(
            Initializer<VOut> initializer,
            Aggregator<? super K, ? super V, VOut> aggregator,
            Named named,
            Materialized<K, VOut, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(initializer, "initializer cannot be null");
        requireNonNull(aggregator, "aggregator cannot be null");
        return aggregateIn(
                AGGREGATE,
                named,
                materialized,
                new SerdePair<>(serdes.key(), null),
                role -> AggregateStream.aggregating(initializer, aggregator, role),
                Combiner.of(initializer, aggregator));
    }

    private <A extends @Nullable Object> KTable<K, A> aggregateIn(
            String prefix,
            Named named,
            Materialized<K, A, KeyValueStore<Bytes, byte[]>> materialized,
            SerdePair<K, A> fallback,
            TableOperation operation,
            Optional<Combiner> combiner) {
        MaterializedSettings<K, A> settings = new MaterializedSettings<>(materialized);
        SerdePair<K, A> known = settings.serdes().or(fallback);
        Optional<Combining> combining = combiner.map(functions -> new Combining(
                functions, Optional.empty(), known.value(), role -> AggregateStream.adding(functions.merging(), role)));
        return aggregate(
                prefix,
                named,
                settings.givenName(),
                storeName -> settings.in(storeName, known),
                known,
                operation,
                combining);
    }

    /**
     * Adds an aggregation of this grouped stream to the logical plan and returns the result table. The input is
     * repartitioned first if its keys may have changed.
     *
     * @param prefix the prefix of generated names
     * @param givenStore the store name; null to generate one
     * @param keeping creates the store's definition from its name
     * @param known the serdes of the result
     */
    <KR extends @Nullable Object, A extends @Nullable Object> KTable<KR, A> aggregate(
            String prefix,
            Named named,
            @Nullable String givenStore,
            Function<String, Materialization> keeping,
            SerdePair<KR, A> known,
            TableOperation operation,
            Optional<Combining> combining) {
        String givenName = NamedSettings.nameOf(named);
        String storeName = givenStore != null ? givenStore : recorder.storeName(prefix);
        String node = recorder.nodeName(givenName, prefix);
        Materialization store = keeping.apply(storeName);
        int parent = stream.rekeyed() ? repartition(storeName, null).id() : stream.origin();
        Aggregation aggregation =
                recorder.add(id -> new Aggregation(id, node, List.of(parent), operation, store, combining));
        return new PlannedTable<>(recorder, aggregation.id(), known, givenStore);
    }

    @Override
    public <W extends Window> TimeWindowedKStream<K, V> windowedBy(Windows<W> windows) {
        return windowedBy(Windowing.of(requireNonNull(windows, "windows cannot be null")));
    }

    @Override
    public TimeWindowedKStream<K, V> windowedBy(SlidingWindows windows) {
        return windowedBy(Windowing.of(requireNonNull(windows, "windows cannot be null")));
    }

    @Override
    public SessionWindowedKStream<K, V> windowedBy(SessionWindows windows) {
        return new PlannedSessions<>(
                this, requireNonNull(windows, "windows cannot be null"), EmitStrategy.onWindowUpdate());
    }

    private TimeWindowedKStream<K, V> windowedBy(Windowing windowing) {
        return new PlannedTimeWindows<>(this, windowing, EmitStrategy.onWindowUpdate());
    }

    @Override
    public <VOut extends @Nullable Object> CogroupedKStream<K, VOut> cogroup(
            Aggregator<? super K, ? super V, VOut> aggregator) {
        return new PlannedCogroup<K, VOut>(recorder).cogroup(this, aggregator);
    }

    /**
     * Returns the node that repartitions this stream for an aggregation. A node is added unless {@code before} is given
     * or this grouping is named and already has one.
     *
     * @param prefix the topic prefix if the grouping is unnamed
     * @param before the repartition node of an earlier aggregation of the same cogroup, or null
     */
    Repartition repartition(String prefix, @Nullable Repartition before) {
        RepartitionRoute route = recorder.route(name != null ? name : prefix);
        Repartition known = before != null ? before : shared;
        if (known != null) {
            return recorder.useAgain(known);
        }
        Repartition step = stream.byKey(route, serdes);
        if (name != null) {
            shared = step;
        }
        return step;
    }

    /** Returns the stream being grouped. */
    PlannedStream<K, V> ungrouped() {
        return stream;
    }

    /** Returns whether the user named the grouping. */
    boolean isNamed() {
        return name != null;
    }
}
