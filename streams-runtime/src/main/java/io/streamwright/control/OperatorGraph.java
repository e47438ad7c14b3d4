package io.streamwright.control;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.streamwright.StreamsConfig;
import io.streamwright.rows.StoredSerde;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.Flow;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;

/**
 * The operators of a topology without their functions, as the deployment record keeps them for the next start. Immutable.
 *
 * @param nodes those of the tasks, parents before children within each sub-topology
 * @param tables the operators of tables, parents before children
 * @param unnamedStores the stores whose names the user has not chosen
 */
public record OperatorGraph(List<Node> nodes, List<Table> tables, Set<String> unnamedStores) {
    public OperatorGraph {
        nodes = List.copyOf(nodes);
        tables = List.copyOf(tables);
        unnamedStores = ImmutableSortedSet.copyOf(unnamedStores);
    }

    /** The names of the constants are stored. */
    public enum Kind {
        SOURCE,
        PROCESSOR,
        SINK
    }

    /**
     * A node of the topology.
     *
     * @param name the chosen one, or a {@linkplain GeneratedNames generated} one
     * @param method the method of the API that has added it, such as {@code leftJoin}; empty if that is not known
     * @param stores those that are connected to it
     * @param topics those that it reads or writes; none if a pattern or user code chooses them
     * @param keySerde the name of a sink's key serializer; empty if that has none
     */
    public record Node(
            String name,
            Kind kind,
            String method,
            List<String> parents,
            Set<String> stores,
            List<TopicRef> topics,
            String keySerde) {
        public Node {
            parents = List.copyOf(parents);
            stores = ImmutableSortedSet.copyOf(stores);
            topics = List.copyOf(topics);
        }
    }

    /** The parts of a {@link TableOperator} that can be stored. */
    public record Table(String node, TableOperator.Kind kind, List<String> parents, Optional<String> store) {
        public Table {
            parents = List.copyOf(parents);
        }
    }

    public static OperatorGraph of(Blueprint topology, StreamsConfig config) {
        SetMultimap<String, String> storesByNode = HashMultimap.create();
        topology.stores().forEach((name, store) -> store.processors().forEach(node -> storesByNode.put(node, name)));
        List<Node> nodes = new ArrayList<>();
        for (SubTopology part : topology.subTopologies()) {
            for (TopologyNode node : part.nodes()) {
                String method = Optional.ofNullable(part.callSites().get(node.name()))
                        .map(CallSite::method)
                        .orElse("");
                nodes.add(describe(node, method, storesByNode.get(node.name()), config));
            }
        }
        return new OperatorGraph(
                nodes,
                topology.tables().all().stream()
                        .map(table -> new Table(table.node(), table.kind(), table.parents(), table.store()))
                        .toList(),
                Maps.filterValues(
                                topology.stores(),
                                store -> !store.content().hasChosenName() && GeneratedNames.isGenerated(store.name()))
                        .keySet());
    }

    private static Node describe(TopologyNode node, String method, Set<String> stores, StreamsConfig config) {
        if (node instanceof SinkNode sink) {
            return new Node(
                    node.name(),
                    Kind.SINK,
                    method,
                    node.parents(),
                    stores,
                    sink.topic().stream().toList(),
                    keySerdeOf(sink, config));
        }
        return node instanceof SourceNode source
                ? new Node(node.name(), Kind.SOURCE, method, node.parents(), stores, source.topics(), "")
                : new Node(node.name(), Kind.PROCESSOR, method, node.parents(), stores, List.of(), "");
    }

    /** Gives {@code StringSerde} and {@code StringSerializer} one name. That of a lambda or proxy would differ between processes. */
    private static String keySerdeOf(SinkNode sink, StreamsConfig config) {
        Serializer<?> own = sink.keySerializer();
        Class<?> type = own != null ? own.getClass() : config.getClass(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG);
        String name = type == null ? "" : type.getSimpleName();
        Serializer<?> configured = own == null && Serdes.StringSerde.class.equals(type)
                ? requireNonNull(config.defaultKeySerde()).serializer()
                : own;
        return name.matches("\\w+")
                ? name.replaceFirst("(Serde|Serializer)$", "") + StoredSerde.encodingOf(configured)
                : "";
    }

    /** Returns where records go, also through repartition topics. */
    public Flow flow() {
        ListMultimap<TopicRef, String> writers = writers();
        Map<String, List<String>> parents = new LinkedHashMap<>();
        for (Node node : nodes) {
            parents.put(
                    node.name,
                    node.kind == Kind.SOURCE
                            ? node.topics.stream()
                                    .filter(TopicRef::internal)
                                    .flatMap(topic -> writers.get(topic).stream())
                                    .toList()
                            : node.parents);
        }
        return new Flow(parents);
    }

    /** Returns the sinks of each topic. */
    public ListMultimap<TopicRef, String> writers() {
        ListMultimap<TopicRef, String> writers = ArrayListMultimap.create();
        nodes.stream()
                .filter(node -> node.kind == Kind.SINK)
                .forEach(sink -> sink.topics.forEach(topic -> writers.put(topic, sink.name)));
        return writers;
    }

    /** Returns how the tables derive from each other. They cannot list their rows. */
    public Tables tableOperators() {
        return new Tables(tables.stream()
                .map(table -> new TableOperator(
                        table.node,
                        table.kind,
                        table.parents,
                        table.store,
                        OptionalLong.empty(),
                        Optional.empty(),
                        Optional.empty()))
                .toList());
    }

    /** Returns the graph of a copy of the state, whose inputs and outputs may have other names. */
    public OperatorGraph renamed(UnaryOperator<String> newName) {
        UnaryOperator<TopicRef> rename =
                topic -> topic.internal() ? topic : TopicRef.external(newName.apply(topic.name()));
        return new OperatorGraph(
                nodes.stream()
                        .map(node -> new Node(
                                node.name,
                                node.kind,
                                node.method,
                                node.parents,
                                node.stores,
                                node.topics.stream().map(rename).toList(),
                                node.keySerde))
                        .toList(),
                tables,
                unnamedStores);
    }
}
