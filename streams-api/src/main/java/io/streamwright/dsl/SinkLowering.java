package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.streamwright.TopologyDescription;
import io.streamwright.dsl.operator.OwnTopicSerializer;
import io.streamwright.dsl.operator.RefillMirror;
import io.streamwright.dsl.operator.RouteToSink;
import io.streamwright.dsl.operator.SinkOperator;
import io.streamwright.dsl.operator.SinkValues;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.rewrite.TableLookups;
import io.streamwright.dsl.rewrite.TableRoles;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.sink.MirrorSink;
import io.streamwright.sink.SinkSystem;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SinkTopic;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyGraph;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Adds the processors around the topics of transactional sinks. Used for one build, on one thread.
 *
 * <p>Each sink has a topic and a sub-topology of its own, so task ids do not depend on which sinks belong together. The
 * sinks of one sub-topology and one system send their records to an additional, shared topic. Their own topics then hold
 * only the records of earlier deployments, which are written first, in the order in which the sinks are declared.
 */
final class SinkLowering {
    private final Plan plan;
    private final TableRoles roles;
    private final TableLookups lookups;
    private final TopologyGraph graph;

    /** By the id of the sink's topic in the plan. */
    private final Map<Integer, Sink> sinks = new LinkedHashMap<>();

    private final Set<String> refilled = new HashSet<>();

    /** Must run before any table is lowered, because it adds to their roles. */
    SinkLowering(Plan plan, TableRoles roles, TableLookups lookups, TopologyGraph graph) {
        this.plan = plan;
        this.roles = roles;
        this.lookups = lookups;
        this.graph = graph;
        for (PlanNode node : plan.nodes()) {
            if (node instanceof StreamStep step && step.work() instanceof StepWork.ToSink work) {
                var topic = (Repartition) parentOf(step);
                sinks.put(topic.id(), new Sink(work.sink(), topic, refillOf(work.sink(), parentOf(topic))));
            }
        }
    }

    private PlanNode parentOf(PlanNode node) {
        return plan.node(node.parents().getFirst());
    }

    /** The only stream operator whose parent is a table is {@code toStream}. */
    private Optional<RefillMirror> refillOf(SinkDefinition<?, ?> sink, PlanNode input) {
        if (!(sink.sink() instanceof MirrorSink<?, ?> mirror
                && input instanceof StreamStep
                && parentOf(input) instanceof TableNode table)) {
            return Optional.empty();
        }
        List<Materialization> stores = new ArrayList<>();
        if (!findKeyStores(table, stores, new HashSet<>())) {
            return Optional.of(new RefillMirror(sink.name(), mirror, Optional.empty()));
        }
        roles.makeBeLookedUp(table);
        if (stores.stream().allMatch(store -> store.windows().isEmpty())) { // a mirror outlives expired windows
            refilled.add(sink.name());
        }
        var rows = new RefillMirror.Table(
                stores.stream().map(Materialization::storeName).distinct().toList(), lookups.of(table.id()));
        return Optional.of(new RefillMirror(sink.name(), mirror, Optional.of(rows)));
    }

    /**
     * Adds the stores that have a table's keys, and returns whether its rows can be listed from them. A versioned store
     * has no scan, and a transformer with state cannot be run again.
     */
    private boolean findKeyStores(TableNode table, List<Materialization> found, Set<Integer> visited) {
        if (!visited.add(table.id())) {
            return true; // or the search would have ended
        }
        Optional<Materialization> store = roles.storeOf(table);
        if (store.isPresent()) {
            found.add(store.get());
            return store.get().historyRetentionMs().isEmpty();
        }
        boolean isDerived = switch (table) {
            case TableJoin _, Suppression _ -> true;
            case TableTransform transform -> transform.rows().stores().isEmpty();
            default -> false;
        };
        return isDerived
                && table.parents().stream()
                        .allMatch(parent -> findKeyStores((TableNode) plan.node(parent), found, visited));
    }

    /** Adds the processors before a sink's topic, and returns the parents of the node that writes it. */
    List<String> addFeed(Repartition topic) {
        Sink sink = requireNonNull(sinks.get(topic.id()));
        List<String> parents = plan.parentNames(topic);
        if (sink.refill.isPresent()) {
            String refill = SinkDefinition.refillNodeOf(sink.name());
            graph.addProcessor(refill, sink.refill.get(), parents);
            parents = List.of(refill);
        }
        if (sink.system.isPresent()
                && sinks.values().stream()
                                .filter(other -> other.system.equals(sink.system))
                                .count()
                        > 1) {
            graph.addProcessor(sink.router(), new RouteToSink(sink.name(), () -> sink.sharedWriter), parents);
            parents = List.of(sink.router());
        }
        return parents;
    }

    SinkValues valuesOf(Repartition topic) {
        return new SinkValues(List.of(requireNonNull(sinks.get(topic.id())).definition));
    }

    /** Adds the processor behind a sink's own topic. */
    void addReader(StreamStep step) {
        Sink sink = requireNonNull(sinks.get(parentOf(step).id()));
        graph.addProcessor(
                step.name(),
                new SinkOperator(() -> new SinkTopic(sink.name(), List.of(sink.definition), refilled, sink.after)),
                plan.parentNames(step));
    }

    /** Must run last, when the sub-topologies are known. */
    void addSharedTopics() {
        if (sinks.size() < 2) {
            return;
        }
        for (TopologyDescription.Subtopology part : graph.describe().subtopologies()) {
            Set<String> nodes =
                    part.nodes().stream().map(TopologyDescription.Node::name).collect(Collectors.toSet());
            sinks.values().stream()
                    .filter(sink -> sink.system.isPresent() && nodes.contains(sink.router()))
                    .collect(Collectors.groupingBy(sink -> sink.system, LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .stream()
                    .filter(members -> members.size() > 1)
                    .forEach(this::share);
        }
    }

    private void share(List<Sink> members) {
        List<String> names = members.stream().map(Sink::name).toList();
        var shared = new SinkTopic(
                names.getFirst() + "-shared", Lists.transform(members, sink -> sink.definition), refilled, names);
        TopicRef topic = SinkDefinition.topicOf(shared.name());
        graph.addRepartitionTopic(new RepartitionTopic(
                topic,
                members.stream()
                        .flatMapToInt(sink -> sink.topic.partitions().stream())
                        .max()));
        for (Sink sink : members) {
            String writer = SinkTopic.sharedWriterOf(sink.name());
            sink.sharedWriter = Optional.of(writer);
            sink.after = names.subList(0, members.indexOf(sink));
            graph.addSink(new SinkNode(
                    writer,
                    List.of(sink.router()),
                    new SinkNode.FixedTopic(topic),
                    new OwnTopicSerializer(shared, sink.definition, true),
                    new OwnTopicSerializer(shared, sink.definition, false),
                    sink.topic.partitioner() != null ? sink.topic.partitioner() : RouteToSink.BY_TASK));
        }
        String reader = shared.name() + "-reader";
        Deserializer<byte[]> bytes = Serdes.ByteArray().deserializer();
        graph.addSource(SourceNode.ofRepartitionTopic(reader, topic, bytes, new SinkValues(shared.sinks())));
        graph.numberLast(reader);
        graph.addProcessor(shared.name(), new SinkOperator(() -> shared), List.of(reader));
    }

    private static final class Sink {
        private final SinkDefinition<?, ?> definition;
        private final Repartition topic;
        private final Optional<RefillMirror> refill;
        private final Optional<SinkSystem> system;

        // Set at the end of the build, and read by the processors of tasks.
        private Optional<String> sharedWriter = Optional.empty();
        private List<String> after = List.of();

        Sink(SinkDefinition<?, ?> definition, Repartition topic, Optional<RefillMirror> refill) {
            this.definition = definition;
            this.topic = topic;
            this.refill = refill;
            this.system = definition.sink().system();
        }

        String name() {
            return definition.name();
        }

        String router() {
            return name() + "-sink-router";
        }
    }
}
