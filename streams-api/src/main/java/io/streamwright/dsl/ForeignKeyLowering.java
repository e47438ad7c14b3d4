package io.streamwright.dsl;

import io.streamwright.DslStoreFormat;
import io.streamwright.dsl.operator.foreignkey.ForeignKeyRule;
import io.streamwright.dsl.operator.foreignkey.JoinSerdes;
import io.streamwright.dsl.operator.foreignkey.KeepSubscription;
import io.streamwright.dsl.operator.foreignkey.NotifySubscribers;
import io.streamwright.dsl.operator.foreignkey.ResolveResponse;
import io.streamwright.dsl.operator.foreignkey.RespondToSubscription;
import io.streamwright.dsl.operator.foreignkey.ResponseDeserializer;
import io.streamwright.dsl.operator.foreignkey.ResponseSerializer;
import io.streamwright.dsl.operator.foreignkey.SentSubscriptions;
import io.streamwright.dsl.operator.foreignkey.Subscribe;
import io.streamwright.dsl.operator.foreignkey.SubscriptionSerde;
import io.streamwright.dsl.operator.foreignkey.TopicPartitioners;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.dsl.operator.join.WindowRetention;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.ForeignKeyJoin.Relation;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.rewrite.TableLookups;
import io.streamwright.dsl.rewrite.TableRoles;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.state.DslKeyValueParams;
import io.streamwright.state.HeadersBytesStoreSupplier;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyGraph;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;

/**
 * Adds the nodes, topics and subscription store of a foreign-key join to the topology. The caller adds the result
 * table.
 */
final class ForeignKeyLowering {
    private final ForeignKeyJoin node;
    private final Plan plan;
    private final TopologyGraph graph;
    private final TableLookup<Object, Object> left;
    private final TableLookup<Object, Object> right;
    private final WindowRetention leftRetention;
    private final JoinSerdes<Object, Object, Object> serdes;
    private final ForeignKeyRule<Object, Object, Object, Object, Object> rule;

    ForeignKeyLowering(ForeignKeyJoin node, Plan plan, TableRoles roles, TableLookups lookups, TopologyGraph graph) {
        this.node = node;
        this.plan = plan;
        this.graph = graph;
        this.left = lookups.of(node.left());
        this.right = lookups.of(node.right());
        this.leftRetention = lookups.retention(node.name(), node.left(), node.id());
        SerdePair<?, ?> leftSerdes = node.relation().leftSerdes();
        this.serdes = new JoinSerdes<>(
                node.names().registration().topic(),
                untyped(leftSerdes.key()),
                untyped(leftSerdes.value()),
                untyped(node.relation().rightSerdes().key()));
        this.rule = new ForeignKeyRule<>(
                node.relation().type().keepsLeft(),
                foreignKey(),
                joiner(),
                serdes,
                new SentSubscriptions(left),
                roles.firstStoresFrom(node),
                roles.hasComputedSide(node),
                node.names().registration().subscribe(),
                node.names().responder().all());
    }

    /**
     * Adds the join's nodes to the topology in the same order as Kafka Streams, since the order determines sub-topology
     * numbers.
     */
    void lower() {
        addRegistration();
        addResponder();
        addResponse();
    }

    private void addRegistration() {
        ForeignKeyJoin.Registration names = node.names().registration();
        TopicRef topic = addTopic(names.topic());
        graph.addProcessor(
                names.subscribe(),
                Subscribe.by(rule),
                List.of(plan.node(node.left()).name()));
        Serde<?> keys = serdes.foreignKey();
        SubscriptionSerde subscriptions = new SubscriptionSerde();
        graph.addSink(new SinkNode(
                names.sink(),
                List.of(names.subscribe()),
                new SinkNode.FixedTopic(topic),
                Lowering.serializer(keys),
                subscriptions.serializer(),
                TopicPartitioners.ofSubscriptions(node.options().otherPartitioner())));
        addSource(names.source(), topic, keys, subscriptions.deserializer());
        copartition(names.source(), node.right());
    }

    private void addResponder() {
        ForeignKeyJoin.Responder names = node.names().responder();
        List<StoreBuilder<?>> subscriptions = List.of(DefaultedStoreBuilder.of(
                null,
                DslStoreFormat.TIMESTAMPED,
                (kind, format) -> subscriptionStore(kind.keyValueStore(new DslKeyValueParams(names.store(), format)))));
        graph.addProcessor(
                names.keep(),
                StoredSupplier.of(KeepSubscription.<Object>in(names.store(), serdes), subscriptions),
                List.of(node.names().registration().source()));
        graph.addProcessor(
                names.one(), RespondToSubscription.<Object, Object, Object>from(right, rule), List.of(names.keep()));
        graph.connect(names.one(), right.stores());
        graph.declareKeyLookup(names.one(), List.of(plan.node(node.right()).name()));
        graph.addProcessor(
                names.all(),
                StoredSupplier.of(NotifySubscribers.<Object, Object, Object>in(names.store(), rule), subscriptions),
                List.of(plan.node(node.right()).name()));
    }

    private static StoreBuilder<?> subscriptionStore(KeyValueBytesStoreSupplier supplier) {
        StoreBuilder<?> builder = supplier instanceof HeadersBytesStoreSupplier
                ? Stores.timestampedKeyValueStoreWithHeadersBuilder(supplier, Serdes.Bytes(), new SubscriptionSerde())
                : Stores.timestampedKeyValueStoreBuilder(supplier, Serdes.Bytes(), new SubscriptionSerde());
        return builder.withCachingDisabled();
    }

    private void addResponse() {
        ForeignKeyJoin.Registration registration = node.names().registration();
        ForeignKeyJoin.Response names = node.names().response();
        ForeignKeyJoin.Responder responder = node.names().responder();
        Relation relation = node.relation();
        TopicRef topic = addTopic(names.topic());
        Serde<?> keys = serdes.primaryKey();
        Serde<?> values = relation.rightSerdes().value();
        graph.addSink(new SinkNode(
                names.sink(),
                List.of(responder.one(), responder.all()),
                new SinkNode.FixedTopic(topic),
                Lowering.serializer(keys),
                new ResponseSerializer<>(Lowering.serializer(values)),
                TopicPartitioners.ofResponses(node.options().partitioner())));
        addSource(names.source(), topic, keys, new ResponseDeserializer<>(Lowering.deserializer(values)));
        copartition(names.source(), node.left());
        graph.addProcessor(
                names.resolve(),
                ResolveResponse.with(
                        rule, left, leftRetention, new ResolveResponse.Children(names.result(), registration.sink())),
                List.of(names.source()));
        graph.connect(names.resolve(), left.stores());
        graph.declareKeyLookup(names.resolve(), List.of(plan.node(node.left()).name()));
        graph.addUnshownParent(registration.sink(), names.resolve());
    }

    private TopicRef addTopic(String name) {
        TopicRef topic = TopicRef.internal(name);
        graph.addRepartitionTopic(new RepartitionTopic(topic, OptionalInt.empty()));
        return topic;
    }

    private void addSource(String name, TopicRef topic, @Nullable Serde<?> keys, Deserializer<?> values) {
        graph.addSource(SourceNode.ofRepartitionTopic(name, topic, Lowering.deserializer(keys), values));
    }

    /**
     * Requires the source node {@code source} to be co-partitioned with the source nodes that feed a table.
     *
     * @param table the id of the table's node in the logical plan
     */
    private void copartition(String source, int table) {
        Set<String> sources = new HashSet<>(plan.sourceNames(table));
        sources.add(source);
        graph.copartition(sources);
    }

    @SuppressWarnings("unchecked") // types were checked at the DSL call
    private BiFunction<Object, Object, @Nullable Object> foreignKey() {
        return (BiFunction<Object, Object, @Nullable Object>) node.relation().foreignKey();
    }

    @SuppressWarnings("unchecked") // as above
    private ValueJoiner<Object, @Nullable Object, @Nullable Object> joiner() {
        return (ValueJoiner<Object, @Nullable Object, @Nullable Object>)
                node.relation().joiner();
    }

    @SuppressWarnings("unchecked") // as above
    private static @Nullable Serde<Object> untyped(@Nullable Serde<?> serde) {
        return (Serde<Object>) serde;
    }
}
