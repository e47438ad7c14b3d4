package io.streamwright.dsl;

import static io.streamwright.dsl.settings.NamedSettings.nameOf;
import static java.util.Objects.requireNonNull;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.FilterTable;
import io.streamwright.dsl.operator.MapTableValues;
import io.streamwright.dsl.operator.RowOperation;
import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.operator.join.JoinType;
import io.streamwright.dsl.operator.regroup.RegroupTable;
import io.streamwright.dsl.operator.stateless.RecordSteps;
import io.streamwright.dsl.operator.suppress.SuppressTable;
import io.streamwright.dsl.operator.transform.TransformRows;
import io.streamwright.dsl.operator.transform.TransformTableValues;
import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.ForeignKeyJoin.Relation;
import io.streamwright.dsl.plan.OldValueDemand;
import io.streamwright.dsl.plan.Regrouping;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.rewrite.TableVersions;
import io.streamwright.dsl.rewrite.WindowGrace;
import io.streamwright.dsl.settings.GroupedSettings;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.dsl.settings.MaterializedSettings;
import io.streamwright.dsl.settings.NamedSettings;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.TableJoinedSettings;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.KeyValueMapper;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Predicate;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.kstream.ValueMapperWithKey;
import io.streamwright.kstream.ValueTransformerWithKeySupplier;
import io.streamwright.kstream.suppression.SuppressedUntil;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Implements {@link KTable} by recording each call in the plan. */
final class PlannedTable<K extends @Nullable Object, V extends @Nullable Object> extends TableWithSerdes<K, Object, V> {
    private static final String FILTER = "KTABLE-FILTER-";
    private static final String MERGE = "KTABLE-MERGE-";
    private static final String SUPPRESS = "KTABLE-SUPPRESS-";
    private static final String MAP_VALUES = "KTABLE-MAPVALUES-";
    private static final String TRANSFORM_VALUES = "KTABLE-TRANSFORMVALUES-";

    private final PlanRecorder recorder;
    private final int origin;
    private final SerdePair<K, V> serdes;
    private final @Nullable String queryableStoreName;

    PlannedTable(PlanRecorder recorder, int origin, SerdePair<K, V> serdes, @Nullable String queryableStoreName) {
        this.recorder = recorder;
        this.origin = origin;
        this.serdes = serdes;
        this.queryableStoreName = queryableStoreName;
    }

    /** Returns the id of the node that produces the table. */
    int origin() {
        return origin;
    }

    @Override
    public @Nullable Serde<K> keySerde() {
        return serdes.key();
    }

    @Override
    public @Nullable Serde<V> valueSerde() {
        return serdes.value();
    }

    @Override
    public @Nullable String queryableStoreName() {
        return queryableStoreName;
    }

    /** Returns the user-provided store name, or generates one. */
    static String storeName(PlanRecorder recorder, MaterializedSettings<?, ?> settings, String prefix) {
        String given = settings.givenName();
        return given != null ? given : recorder.storeName(prefix);
    }

    @Override
    public KTable<K, V> filter(Predicate<? super K, ? super V> predicate) {
        return filter(predicate, true, null, null);
    }

    @Override
    public KTable<K, V> filter(Predicate<? super K, ? super V> predicate, Named named) {
        return filter(predicate, true, nameOf(named), null);
    }

    @Override
    public KTable<K, V> filter(
            Predicate<? super K, ? super V> predicate,
            Named named,
            Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return filter(predicate, true, nameOf(named), new MaterializedSettings<>(materialized));
    }

    @Override
    public KTable<K, V> filterNot(Predicate<? super K, ? super V> predicate) {
        return filter(predicate, false, null, null);
    }

    @Override
    public KTable<K, V> filterNot(Predicate<? super K, ? super V> predicate, Named named) {
        return filter(predicate, false, nameOf(named), null);
    }

    @Override
    public KTable<K, V> filterNot(
            Predicate<? super K, ? super V> predicate,
            Named named,
            Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return filter(predicate, false, nameOf(named), new MaterializedSettings<>(materialized));
    }

    private KTable<K, V> filter(
            Predicate<? super K, ? super V> predicate,
            boolean accepted,
            @Nullable String givenName,
            @Nullable MaterializedSettings<K, V> settings) {
        requireNonNull(predicate, "predicate cannot be null");
        TableOperation operation = role -> FilterTable.where(predicate, accepted, role);
        ValueMapperWithKey<K, V, @Nullable V> rows =
                (key, value) -> predicate.test(key, value) == accepted ? value : null;
        return transform(
                FILTER,
                givenName,
                settings,
                serdes,
                new RowWork(operation, RowOperation.of(rows), OldValueDemand.WELCOME, List.of()));
    }

    @Override
    public <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper, Named named) {
        return mapValuesIn(mapper, nameOf(named), null);
    }

    @Override
    public <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return mapValuesIn(mapper, nameOf(named), new MaterializedSettings<>(materialized));
    }

    private <VR extends @Nullable Object> KTable<K, VR> mapValuesIn(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper,
            @Nullable String givenName,
            @Nullable MaterializedSettings<K, VR> settings) {
        requireNonNull(mapper, "mapper cannot be null");
        TableOperation operation = role -> MapTableValues.with(mapper, role);
        SerdePair<K, VR> fallback = new SerdePair<>(serdes.key(), null);
        return transform(
                MAP_VALUES,
                givenName,
                settings,
                fallback,
                new RowWork(operation, RowOperation.of(mapper), OldValueDemand.NONE, List.of()));
    }

    @Override
    public <VR extends @Nullable Object> KTable<K, VR> transformValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> transformerSupplier,
            Named named,
            String... stateStoreNames) {
        return transformValuesIn(transformerSupplier, nameOf(named), null, stateStoreNames);
    }

    @Override
    public <VR extends @Nullable Object> KTable<K, VR> transformValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> transformerSupplier,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized,
            Named named,
            String... stateStoreNames) {
        var settings = new MaterializedSettings<K, VR>(materialized);
        return transformValuesIn(transformerSupplier, nameOf(named), settings, stateStoreNames);
    }

    private <VR extends @Nullable Object> KTable<K, VR> transformValuesIn(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> supplier,
            @Nullable String givenName,
            @Nullable MaterializedSettings<K, VR> settings,
            String... stateStoreNames) {
        requireNonNull(supplier, "transformer supplier cannot be null");
        List<String> connected = List.of(requireNonNull(stateStoreNames, "names of state stores cannot be null"));
        TransformRows<K, V, VR> rows = new TransformRows<>(supplier, connected);
        TableOperation operation = role -> TransformTableValues.with(supplier, rows, role);
        SerdePair<K, VR> fallback = new SerdePair<>(serdes.key(), null);
        return transform(
                TRANSFORM_VALUES,
                givenName,
                settings,
                fallback,
                new RowWork(operation, rows, OldValueDemand.NONE, connected));
    }

    private <VR extends @Nullable Object> KTable<K, VR> transform(
            String prefix,
            @Nullable String givenName,
            @Nullable MaterializedSettings<K, VR> settings,
            SerdePair<K, VR> fallback,
            RowWork work) {
        SerdePair<K, VR> known = fallback;
        String queryable = null;
        Optional<Materialization> store = Optional.empty();
        if (settings != null) {
            known = settings.serdes().or(fallback);
            queryable = settings.givenName();
            if (queryable != null) {
                store = Optional.of(settings.in(queryable, known));
            } else if (settings.isKept()) {
                store = Optional.of(settings.in(recorder.storeName(prefix), known));
            } else if (!prefix.equals(TRANSFORM_VALUES)) { // which takes none in Kafka Streams
                recorder.storeName(prefix); // takes a number even if there will be no store
            }
        }
        Optional<Materialization> kept = store;
        String node = recorder.nodeName(givenName, prefix);
        TableTransform step = recorder.add(id -> new TableTransform(
                id, node, List.of(origin), work.operation(), work.rows(), kept, work.demand(), work.connected()));
        return new PlannedTable<>(recorder, step.id(), known, queryable);
    }

    /**
     * The parts of a {@link TableTransform} that differ between {@code filter}, {@code mapValues} and {@code
     * transformValues}.
     *
     * @param operation creates the processor that transforms updates
     * @param rows transforms a row that a join looks up, if the result is not materialized
     * @param demand whether the operator uses old values from its parent table
     * @param connected the names of the user's stores that the operator accesses
     */
    private record RowWork(
            TableOperation operation, RowOperation<?, ?, ?> rows, OldValueDemand demand, List<String> connected) {}

    @Override
    public <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            KTable<K, VO> other, ValueJoiner<? super V, ? super VO, ? extends VR> joiner, Named named) {
        return join(JoinType.INNER, other, joiner, named, null);
    }

    @Override
    public <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            KTable<K, VO> other,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return join(JoinType.INNER, other, joiner, named, new MaterializedSettings<>(materialized));
    }

    @Override
    public <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<K, VO> other, ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner, Named named) {
        return join(JoinType.LEFT, other, joiner, named, null);
    }

    @Override
    public <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<K, VO> other,
            ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return join(JoinType.LEFT, other, joiner, named, new MaterializedSettings<>(materialized));
    }

    @Override
    public <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> outerJoin(
            KTable<K, VO> other,
            ValueJoiner<? super @Nullable V, ? super @Nullable VO, ? extends VR> joiner,
            Named named) {
        return join(JoinType.OUTER, other, joiner, named, null);
    }

    @Override
    public <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> outerJoin(
            KTable<K, VO> other,
            ValueJoiner<? super @Nullable V, ? super @Nullable VO, ? extends VR> joiner,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return join(JoinType.OUTER, other, joiner, named, new MaterializedSettings<>(materialized));
    }

    private <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            JoinType type,
            KTable<K, VO> otherTable,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            Named named,
            @Nullable MaterializedSettings<K, VR> settings) {
        requireNonNull(joiner, "joiner cannot be null");
        PlannedTable<K, VO> other = of(recorder, otherTable);
        String given = nameOf(named);
        SerdePair<K, VR> fallback = new SerdePair<>(serdes.key(), null);
        SerdePair<K, VR> known = fallback;
        String storeName = null;
        Optional<Materialization> store = Optional.empty();
        if (settings != null) {
            known = settings.serdes().or(fallback);
            storeName = storeName(recorder, settings, MERGE);
            store = Optional.of(settings.in(storeName, known));
        }
        Optional<Materialization> kept = store;
        String merge = recorder.nodeName(given, MERGE);
        String left = recorder.nodeName(NamedSettings.suffixed(given, "-join-this"), "KTABLE-JOINTHIS-");
        String right = recorder.nodeName(NamedSettings.suffixed(given, "-join-other"), "KTABLE-JOINOTHER-");
        TableJoin.Names names = new TableJoin.Names(left, right, merge);
        TableJoin step = recorder.add(id -> new TableJoin(id, names, origin, other.origin, type, joiner, kept));
        return new PlannedTable<>(recorder, step.id(), known, storeName);
    }

    @Override
    public <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            TableJoined<K, KO> tableJoined,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return joinByForeignKey(JoinType.INNER, other, foreignKeyExtractor, joiner, tableJoined, materialized);
    }

    @Override
    public <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
                    TableJoined<K, KO> tableJoined,
                    Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return joinByForeignKey(JoinType.LEFT, other, foreignKeyExtractor, joiner, tableJoined, materialized);
    }

    private <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> joinByForeignKey(
                    JoinType type,
                    KTable<KO, VO> otherTable,
                    BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<?, ?, ? extends VR> joiner,
                    TableJoined<K, KO> tableJoined,
                    Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(joiner, "joiner cannot be null");
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        PlannedTable<KO, VO> other = of(recorder, otherTable);
        TableJoinedSettings<K, KO> options = new TableJoinedSettings<>(tableJoined);
        MaterializedSettings<K, VR> keeping = new MaterializedSettings<>(materialized);
        ForeignKeyJoin.Names names = ForeignKeyNames.of(recorder, options.name());
        SerdePair<K, VR> known = keeping.serdes().or(new SerdePair<>(serdes.key(), null));
        Materialization store = keeping.in(storeName(recorder, keeping, ForeignKeyNames.RESULT), known);
        Relation relation = new Relation(type, foreignKeyExtractor, joiner, serdes, other.serdes);
        ForeignKeyJoin step =
                recorder.add(id -> new ForeignKeyJoin(id, names, origin, other.origin, relation, options, store));
        return new PlannedTable<>(recorder, step.id(), known, keeping.givenName());
    }

    /**
     * Casts the table argument of a join to its implementation.
     *
     * @throws IllegalArgumentException if the table belongs to another builder
     */
    static <K extends @Nullable Object, V extends @Nullable Object> PlannedTable<K, V> of(
            PlanRecorder recorder, KTable<K, V> table) {
        if (requireNonNull(table, "table cannot be null") instanceof PlannedTable<K, V> planned
                && planned.recorder == recorder) {
            return planned;
        }
        throw new IllegalArgumentException("only a table of the same StreamsBuilder can be joined, not " + table
                + ": it belongs to another topology");
    }

    @Override
    public KTable<K, V> suppress(Suppressed<? super K> suppressed) {
        if (!(requireNonNull(suppressed, "suppressed cannot be null") instanceof SuppressedUntil<?> until)) {
            throw new IllegalArgumentException("suppress takes only what the static methods of Suppressed return");
        }
        String given = until.name();
        if (TableVersions.historyRetentionMs(recorder.plan()::node, origin).isPresent()) {
            throw new TopologyException("suppress() is only supported for non-versioned KTables: suppression "
                    + (given == null ? "without a name" : given)
                    + " would lose versions of the table before it; take a table"
                    + " that is kept in a plain store");
        }
        String node = given != null ? given : recorder.nodeName(SUPPRESS);
        long waitMs = until.waitMs().orElseGet(() -> WindowGrace.of(recorder.plan(), origin));
        String storeName = given != null ? given + "-store" : recorder.storeName(SUPPRESS);
        SuppressTable.Rule rule =
                new SuppressTable.Rule(node, storeName, until.waitMs().isEmpty(), waitMs, until.limits());
        Function<DslStoreSuppliers, StoreBuilder<?>> buffer = kind -> new BufferStoreSpec<>(
                        storeName,
                        serdes.key(),
                        serdes.value(),
                        until.limits().loggingEnabled(),
                        until.limits().logConfig(),
                        kind instanceof BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers)
                .builder();
        Suppression step = recorder.add(
                id -> new Suppression(id, List.of(origin), rule, () -> DefaultedStoreBuilder.of(null, buffer)));
        return new PlannedTable<>(recorder, step.id(), serdes, null);
    }

    @Override
    public KStream<K, V> toStream(Named named) {
        String node = recorder.nodeName(nameOf(named), "KTABLE-TOSTREAM-");

        StreamStep step =
                recorder.step(node, List.of(origin), Effect.NONE, new StepWork.FixedKey(RecordSteps.newValues()));
        return new PlannedStream<>(recorder, step.id(), node, serdes, false);
    }

    @Override
    public <KR extends @Nullable Object, VR extends @Nullable Object> KGroupedTable<KR, VR> groupBy(
            KeyValueMapper<? super K, ? super V, ? extends KeyValue<? extends KR, ? extends VR>> selector,
            Grouped<KR, VR> grouped) {
        requireNonNull(selector, "selector cannot be null");
        GroupedSettings<KR, VR> settings = new GroupedSettings<>(grouped);
        String node = recorder.nodeName(settings.name(), "KTABLE-SELECT-");
        Regrouping step = recorder.add(id -> new Regrouping(id, node, List.of(origin), RegroupTable.by(selector)));
        return new PlannedGroupedTable<>(recorder, step.id(), settings);
    }
}
