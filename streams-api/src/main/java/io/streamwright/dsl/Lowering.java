package io.streamwright.dsl;

import io.streamwright.Topology;
import io.streamwright.dsl.operator.MergeUpdates;
import io.streamwright.dsl.operator.SourceTable;
import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.operator.combine.CombineRecords;
import io.streamwright.dsl.operator.combine.CombinedValues;
import io.streamwright.dsl.operator.join.JoinSharedTable;
import io.streamwright.dsl.operator.join.JoinStreamTable;
import io.streamwright.dsl.operator.join.JoinTables;
import io.streamwright.dsl.operator.join.MergeResults;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.dsl.operator.regroup.ChangeDeserializer;
import io.streamwright.dsl.operator.regroup.ChangeSerializer;
import io.streamwright.dsl.operator.stateless.FilterRecords;
import io.streamwright.dsl.operator.stateless.RecordSteps;
import io.streamwright.dsl.operator.suppress.SuppressTable;
import io.streamwright.dsl.operator.window.WindowedSinkSerializer;
import io.streamwright.dsl.plan.Aggregation;
import io.streamwright.dsl.plan.Cogroup;
import io.streamwright.dsl.plan.Combining;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.GlobalStore;
import io.streamwright.dsl.plan.GlobalTableJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Regrouping;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StoreDeclaration;
import io.streamwright.dsl.plan.StreamJoin;
import io.streamwright.dsl.plan.StreamSink;
import io.streamwright.dsl.plan.StreamSource;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.plan.StreamTable;
import io.streamwright.dsl.plan.StreamTableJoin;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableSource;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.rewrite.NullKeys;
import io.streamwright.dsl.rewrite.Optimization;
import io.streamwright.dsl.rewrite.Rewriting;
import io.streamwright.dsl.rewrite.TableLookups;
import io.streamwright.dsl.rewrite.TableRoles;
import io.streamwright.dsl.rewrite.WindowLineage;
import io.streamwright.dsl.settings.Consumption;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.StreamJoinStores;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.kstream.ValueJoinerWithKey;
import io.streamwright.kstream.WindowedSerializer;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreContent;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyGraph;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Translates a logical plan into a topology of sources, processors, sinks and stores. Used for one build, on one
 * thread.
 */
final class Lowering {
    private final Plan plan;
    private final TableRoles roles;
    private final TableLookups lookups;
    private final NullKeys nullKeys;
    private final SharedStores shared;
    private final SinkLowering sinks;
    private final TableDescriptions tables;
    private final Topology topology;
    private final TopologyGraph graph;

    private Lowering(Plan plan, Topology topology) {
        this.plan = plan;
        this.topology = topology;
        this.graph = topology.graph();
        this.shared = SharedStores.in(plan);
        this.roles = TableRoles.in(plan);
        this.lookups = new TableLookups(plan, roles);
        this.nullKeys = NullKeys.in(plan);
        this.sinks = new SinkLowering(plan, roles, lookups, graph);
        this.tables = new TableDescriptions(plan, roles, lookups);
    }

    /**
     * Optimizes the DSL operations collected in {@code recorder}, adds their nodes and stores to the empty {@code
     * topology}, and returns it.
     *
     * @throws io.streamwright.errors.TopologyException if names, topics or stores conflict
     */
    static Topology lower(
            PlanRecorder recorder, Set<Optimization> optimizations, Topology topology, IntConsumer beforeTurn) {
        Lowering lowering =
                new Lowering(Rewriting.rewrite(recorder.plan(), optimizations, recorder::callSite), topology);
        for (PlanNode node : lowering.plan.inTurn()) {
            beforeTurn.accept(node.turn());
            lowering.graph.addFrom(recorder.callSite(node), () -> lowering.lower(node));
        }
        lowering.sinks.addSharedTopics();
        lowering.describeStores();
        lowering.graph.describeTables(lowering.tables.describe());
        return lowering.topology;
    }

    private void lower(PlanNode any) {
        switch (any) {
            case StreamSource node -> streamSource(node);
            case TableSource node -> tableSource(node);
            case StreamStep node -> streamStep(node);
            case StreamSink node -> streamSink(node);
            case Repartition node -> repartition(node);
            case StreamTable node -> streamTable(node);
            case Aggregation node -> aggregation(node);
            case Cogroup node -> cogroup(node);
            case TableTransform node -> tableTransform(node);
            case Suppression node -> suppression(node);
            case TableJoin node -> tableJoin(node);
            case ForeignKeyJoin node -> foreignKeyJoin(node);
            case StreamJoin node -> streamJoin(node);
            case StreamTableJoin node -> streamTableJoin(node);
            case Regrouping node -> regrouping(node);
            case GlobalStore node -> globalStore(node);
            case GlobalTableJoin node -> globalTableJoin(node);
            case StoreDeclaration node -> storeDeclaration(node);
        }
    }

    private void describeStores() {
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableNode table) {
                Optional<String> topic =
                        table instanceof TableSource source ? Optional.of(source.topic()) : Optional.empty();
                Set<String> keyedSources = table instanceof Aggregation || table instanceof StreamTable
                        ? plan.sourceNames(table.id())
                        : Set.of();
                boolean emitsOnClose =
                        table.closing().filter(WindowClosing::emitsFinal).isPresent();
                roles.storeOf(table)
                        .ifPresent(store -> graph.describeStore(
                                store.storeName(),
                                new StoreContent(
                                        store.windows(), topic, keyedSources, emitsOnClose, store.queryable())));
            }
        }
    }

    private void streamSource(StreamSource node) {
        addSource(node.name(), node.topics(), node.pattern(), node.consumption());
    }

    private void tableSource(TableSource node) {
        addSource(node.sourceName(), List.of(node.topic()), Optional.empty(), node.consumption());
        boolean kept = addTable(node, SourceTable::of, List.of(node.sourceName()));
        if (kept && node.topicIsChangelog()) {
            graph.useSourceAsChangelog(node.store().storeName(), node.topic());
            graph.restoreThrough(node.store().storeName(), node.name());
        }
    }

    private void addSource(String name, List<String> topics, Optional<Pattern> pattern, Consumption consumption) {
        graph.addSource(new SourceNode(
                name,
                topics.stream().map(TopicRef::external).toList(),
                pattern,
                deserializer(consumption.serdes().key()),
                deserializer(consumption.serdes().value()),
                consumption.timestampExtractor(),
                consumption.offsetReset()));
        if (consumption.loadFirst()) {
            graph.loadFirst(name);
        }
    }

    private void streamStep(StreamStep node) {
        switch (node.work()) {
            case StepWork.FixedKey fixedKey ->
                graph.addFixedKeyProcessor(node.name(), fixedKey.supplier(), plan.parentNames(node));
            case StepWork.FreeKey freeKey ->
                addStored(node.name(), freeKey.supplier(), shared.of(node), plan.parentNames(node));
            case StepWork.ByKey byKey -> {
                graph.addProcessor(node.name(), byKey.supplier(), plan.parentNames(node));
                graph.declareKeyLookup(node.name(), plan.parentNames(node));
            }
            case StepWork.Cogrouped cogrouped -> {
                TableRole role = roles.roleSharing(cogrouped.store());
                addStored(node.name(), cogrouped.operation().inRole(role), shared.of(node), plan.parentNames(node));
            }
            case StepWork.ToSink _ -> sinks.addReader(node);
        }
        if (!node.stores().isEmpty()) {
            graph.connect(node.name(), node.stores());
        }
    }

    private void streamSink(StreamSink node) {
        graph.addSink(new SinkNode(
                node.name(),
                plan.parentNames(node),
                node.target(),
                sinkSerializer(serializer(node.serdes().key())),
                serializer(node.serdes().value()),
                node.partitioner(),
                Optional.of(new HeldData.Part(node.serdes().key(), node.serdes().value()))));
    }

    private static @Nullable Serializer<?> sinkSerializer(@Nullable Serializer<?> keys) {
        return keys instanceof WindowedSerializer<?> windowed ? new WindowedSinkSerializer<>(windowed) : keys;
    }

    private void streamTable(StreamTable node) {
        addTable(node, SourceTable::of, plan.parentNames(node));
    }

    private void aggregation(Aggregation node) {
        addTable(node, node.operation(), plan.parentNames(node));
    }

    private void cogroup(Cogroup node) {
        graph.addProcessor(node.name(), MergeUpdates.in(roles.roleOf(node)), plan.parentNames(node));
        graph.declareKeyLookup(node.name(), plan.parentNames(node));
        graph.copartition(plan.sourceNames(node.id()));
    }

    private void tableTransform(TableTransform node) {
        addTable(node, node.operation(), plan.parentNames(node));
        if (!node.connected().isEmpty()) {
            graph.connect(node.name(), node.connected());
        }
    }

    private void suppression(Suppression node) {
        List<StoreBuilder<?>> buffer = List.of(node.buffer().get());
        UpstreamWindows upstream = WindowLineage.of(plan, node.parents().getFirst());
        addStored(
                node.name(),
                SuppressTable.by(node.rule(), upstream, roles.isAskedForOldValues(node), roles.checkedBehind(node)),
                buffer,
                plan.parentNames(node));
        graph.declareKeyLookup(node.name(), plan.parentNames(node));
    }

    @SuppressWarnings("unchecked") // types were checked at the DSL call
    private void tableJoin(TableJoin node) {
        ValueJoiner<@Nullable Object, @Nullable Object, @Nullable Object> joiner =
                (ValueJoiner<@Nullable Object, @Nullable Object, @Nullable Object>) node.joiner();
        TableLookup<Object, Object> left = lookups.of(node.left());
        TableLookup<Object, Object> right = lookups.of(node.right());
        JoinTables.Rule rule = new JoinTables.Rule(
                node.type(),
                joiner,
                roles.roleOf(node).sendsOldValues(),
                roles.takesChecks(node),
                roles.hasComputedSide(node),
                plan.sharedTables(node));
        TableJoin.Names names = node.names();
        graph.addProcessor(
                names.left(),
                JoinTables.side(rule, true, right, lookups.retention(names.left(), node.right(), node.left())),
                List.of(plan.node(node.left()).name()));
        graph.addProcessor(
                names.right(),
                JoinTables.side(rule, false, left, lookups.retention(names.right(), node.left(), node.right())),
                List.of(plan.node(node.right()).name()));
        connectTable(names.left(), node.right(), right);
        connectTable(names.right(), node.left(), left);
        TableOperation merge = rule.sharedTables().isEmpty() ? MergeResults::in : JoinSharedTable.of(rule, left);
        addTable(node, merge, List.of(names.left(), names.right()));
        copartition(node.left(), node.right());
    }

    private void streamJoin(StreamJoin node) {
        StreamJoin.Names names = node.names();
        StreamJoinStores stores = node.stores();
        List<String> keepsLeft = List.of(plan.node(node.left()).name());
        List<String> keepsRight = List.of(plan.node(node.right()).name());
        StoreBuilder<?> left = shared.builder(stores.left());
        if (node.hasOneStore()) {
            addStored(names.merge(), node.work().self(), List.of(left), keepsLeft);
            graph.declareKeyLookup(names.merge(), keepsLeft);
            return;
        }
        List<StoreBuilder<?>> searchedByLeft = new ArrayList<>(List.of(shared.builder(stores.right())));
        List<StoreBuilder<?>> searchedByRight = new ArrayList<>(List.of(left));
        stores.pending().map(shared::builder).ifPresent(pending -> {
            searchedByLeft.add(pending);
            searchedByRight.add(pending);
        });
        addStored(names.left(), node.work().left(), searchedByLeft, keepsLeft);
        addStored(names.right(), node.work().right(), searchedByRight, keepsRight);
        graph.declareKeyLookup(names.left(), keepsRight);
        graph.declareKeyLookup(names.right(), keepsLeft);
        graph.addProcessor(names.merge(), RecordSteps.pass(), List.of(names.left(), names.right()));
        copartition(node.left(), node.right());
    }

    @SuppressWarnings("unchecked") // as above
    private void streamTableJoin(StreamTableJoin node) {
        ValueJoinerWithKey<@Nullable Object, Object, @Nullable Object, @Nullable Object> joiner =
                (ValueJoinerWithKey<@Nullable Object, Object, @Nullable Object, @Nullable Object>) node.joiner();
        TableLookup<@Nullable Object, Object> table = lookups.of(node.table());
        addStored(
                node.name(),
                JoinStreamTable.<@Nullable Object, Object, Object, @Nullable Object>with(
                        joiner,
                        node.keepsUnmatched(),
                        table,
                        lookups.retention(node.name(), node.table(), node.id()),
                        node.grace().map(StreamTableJoin.Grace::period)),
                node.grace().map(Lowering::buffer).stream().toList(),
                plan.parentNames(node));
        connectTable(node.name(), node.table(), table);
        graph.declareTableJoin(node.name(), plan.node(node.table()).name());
        copartition(node.id(), node.table());
    }

    private static StoreBuilder<?> buffer(StreamTableJoin.Grace grace) {
        SerdePair<?, ?> serdes = grace.serdes();
        return RecordBufferSpec.builder(grace.period().store(), serdes.key(), serdes.value());
    }

    private void foreignKeyJoin(ForeignKeyJoin node) {
        new ForeignKeyLowering(node, plan, roles, lookups, graph).lower();
        addTable(node, SourceTable::of, List.of(node.names().response().resolve()));
    }

    private void connectTable(String join, int table, TableLookup<?, ?> rows) {
        graph.connect(join, rows.stores());
        graph.declareKeyLookup(join, List.of(plan.node(table).name()));
    }

    private void copartition(int one, int other) {
        Set<String> sources = new HashSet<>(plan.sourceNames(one));
        sources.addAll(plan.sourceNames(other));
        graph.copartition(sources);
    }

    private void regrouping(Regrouping node) {
        graph.addProcessor(node.name(), node.supplier(), plan.parentNames(node));
    }

    private void globalStore(GlobalStore node) {
        Consumption consumption = node.consumption();
        graph.addGlobalStore(
                node.builder().get(),
                new SourceNode(
                        node.sourceName(),
                        List.of(TopicRef.external(node.topic())),
                        Optional.empty(),
                        deserializer(consumption.serdes().key()),
                        deserializer(consumption.serdes().value()),
                        consumption.timestampExtractor(),
                        null),
                node.name(),
                node.work());
    }

    private void globalTableJoin(GlobalTableJoin node) {
        graph.addProcessor(node.name(), node.work(), plan.parentNames(node));
    }

    private void storeDeclaration(StoreDeclaration node) {
        graph.addStore(node.builder(), List.of());
    }

    /** Adds a table's processor and its store, if any. Returns whether the table is materialized. */
    private boolean addTable(TableNode node, TableOperation operation, List<String> parents) {
        Optional<Materialization> store = roles.storeOf(node);
        List<? extends StoreBuilder<?>> builders =
                store.stream().map(kept -> kept.builder().get()).toList();
        addStored(node.name(), operation.inRole(roles.roleOf(node)), builders, parents);
        store.ifPresent(_ -> graph.declareKeyLookup(node.name(), parents));
        return store.isPresent();
    }

    private void addStored(
            String name,
            ProcessorSupplier<?, ?, ?, ?> work,
            List<? extends StoreBuilder<?>> stores,
            List<String> parents) {
        graph.addProcessor(name, StoredSupplier.of(work, stores), parents);
    }

    private void repartition(Repartition node) {
        TopicRef topic = TopicRef.internal(node.route().topic());
        graph.addRepartitionTopic(new RepartitionTopic(topic, node.partitions()));
        List<String> parents = plan.parentNames(node);
        Optional<String> filter = node.route().filter();
        if (filter.isPresent()) {
            graph.addFixedKeyProcessor(
                    filter.get(), nullKeys.passThrough(node) ? FilterRecords.all() : FilterRecords.keyed(), parents);
            parents = List.of(filter.get());
        }
        Serde<?> key = node.serdes().key();
        Serde<?> value = node.serdes().value();
        Serializer<?> serializer = serializer(value);
        Deserializer<?> deserializer = deserializer(value);
        switch (node.payload()) {
            case CHANGES -> {
                serializer = new ChangeSerializer<>(topic.name(), serializer);
                deserializer = new ChangeDeserializer<>(topic.name(), deserializer);
            }
            case COMBINED -> {
                Aggregation reader = (Aggregation) plan.childrenOf(node.id()).getFirst();
                Combining combining = reader.combining().orElseThrow();
                var values =
                        new CombinedValues(topic.name(), reader.store().storeName(), value, combining.aggregates());
                String name = reader.name() + "-combine";
                graph.addProcessor(
                        name, CombineRecords.with(combining.combiner(), combining.windows(), key, values), parents);
                parents = List.of(name);
                serializer = values;
                deserializer = values;
            }
            case FOR_SINK -> parents = sinks.addFeed(node);
            case STREAM, STREAM_WITH_NULL_KEYS, STREAM_AS_ASKED -> {}
        }
        graph.addSink(new SinkNode(
                node.route().sink(),
                parents,
                new SinkNode.FixedTopic(topic),
                serializer(key),
                serializer,
                node.partitioner()));
        if (node.payload() == Repartition.Payload.FOR_SINK) {
            key = Serdes.ByteArray();
            deserializer = sinks.valuesOf(node);
        }
        graph.addSource(SourceNode.ofRepartitionTopic(node.route().source(), topic, deserializer(key), deserializer));
    }

    static <T> @Nullable Serializer<T> serializer(@Nullable Serde<T> serde) {
        return serde == null ? null : serde.serializer();
    }

    static <T> @Nullable Deserializer<T> deserializer(@Nullable Serde<T> serde) {
        return serde == null ? null : serde.deserializer();
    }
}
