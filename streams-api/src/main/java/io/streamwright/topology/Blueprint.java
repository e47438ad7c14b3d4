package io.streamwright.topology;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.graph.Traverser;
import io.streamwright.state.DslStoreSuppliers;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A complete, validated topology in the form that the engine runs.
 *
 * @param subTopologies the sub-topologies that tasks run, in id order; ids of global sub-topologies are skipped
 * @param globals one sub-topology for each global store: a single-topic source and its processor
 * @param stores all stores, by name
 * @param repartitionTopics the repartition topics, by {@link TopicRef#name()}
 * @param copartitioned groups of topics, by {@link TopicRef#name()}, that must have the same partition count
 * @param keyLookups by operator of the DSL, the nodes whose records it finds in a store under the key of its own record. For a join
 *     that is the other side, and for an operator that keeps a row for each key, its own parents. User code chooses its keys, and has none
 */
public record Blueprint(
        List<SubTopology> subTopologies,
        List<SubTopology> globals,
        Map<String, StoreNode> stores,
        Map<String, RepartitionTopic> repartitionTopics,
        List<Set<String>> copartitioned,
        Tables tables,
        ImmutableSetMultimap<String, String> keyLookups) {
    public Blueprint {
        subTopologies = List.copyOf(subTopologies);
        globals = List.copyOf(globals);
        stores = Map.copyOf(stores);
        repartitionTopics = Map.copyOf(repartitionTopics);
        copartitioned = List.copyOf(copartitioned);
    }

    /**
     * Returns a copy with the configured store defaults applied wherever the user made no choice.
     *
     * @param kind the default store type (KIP-954)
     * @param headers whether stores keep headers (KIP-1285)
     */
    public Blueprint withStoresOf(DslStoreSuppliers kind, boolean headers) {
        Map<String, StoreNode> decided = new HashMap<>();
        stores.forEach((name, store) -> decided.put(name, store.of(kind, headers)));
        return new Blueprint(subTopologies, globals, decided, repartitionTopics, copartitioned, tables, keyLookups);
    }

    /** Returns the sub-topologies of tasks, and then those of global stores. */
    public List<SubTopology> parts() {
        return Stream.concat(subTopologies.stream(), globals.stream()).toList();
    }

    /** Returns all sources, including those of global stores. */
    public List<SourceNode> sources() {
        return parts().stream().flatMap(part -> part.sources().stream()).toList();
    }

    public List<SinkNode> sinks() {
        return subTopologies.stream().flatMap(part -> part.sinks().stream()).toList();
    }

    /** Returns the transactional sinks, each once. */
    public List<SinkDefinition<?, ?>> transactionalSinks() {
        return subTopologies.stream()
                .flatMap(part -> part.nodes().stream())
                .flatMap(node -> node instanceof ProcessorNode processor
                                && processor.work() instanceof ProcessorNode.FreeKey work
                        ? work.sinks().stream()
                        : Stream.empty())
                .flatMap(operator -> operator.sinks().stream())
                .distinct()
                .toList();
    }

    /** Returns the full names of the topics that sinks write, except those that are chosen for each record. */
    public Set<String> outputs(String applicationId) {
        return sinks().stream()
                .flatMap(sink -> sink.topic().stream())
                .map(topic -> topic.resolve(applicationId))
                .collect(Collectors.toSet());
    }

    /** Returns the sinks that write any of some topics. */
    public List<SinkNode> writersOf(Collection<TopicRef> topics) {
        return sinks().stream()
                .filter(sink -> sink.topic().filter(topics::contains).isPresent())
                .toList();
    }

    /** Returns the nodes with some names, parents before children. */
    public List<TopologyNode> nodes(Collection<String> names) {
        return parts().stream()
                .flatMap(part -> part.nodes().stream())
                .filter(node -> names.contains(node.name()))
                .toList();
    }

    /** Returns a node, and all whose records reach it directly or through repartition topics. */
    public Iterable<TopologyNode> upstreamOf(TopologyNode node) {
        return Traverser.<TopologyNode>forGraph(next -> next instanceof SourceNode source
                        ? writersOf(Collections2.filter(source.topics(), TopicRef::internal))
                        : nodes(next.parents()))
                .breadthFirst(node);
    }

    /** Returns the user's topics that some nodes write, sorted, except those that are chosen for each record. */
    public List<String> outputsOf(Set<String> nodes) {
        return sinks().stream()
                .filter(sink -> nodes.contains(sink.name()))
                .flatMap(sink -> sink.topic().stream())
                .filter(topic -> !topic.internal())
                .map(TopicRef::name)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the subscription store of the foreign-key join whose responses a sink writes, if it is such a sink. */
    public Optional<StoreNode> subscriptionsAnsweredBy(SinkNode sink) {
        return stores.values().stream()
                .filter(store -> store.role().kind() == RowKind.SUBSCRIPTIONS
                        && !Collections.disjoint(store.processors(), sink.parents()))
                .findAny();
    }

    /** Returns the store that is restored from a topic, given by its full name. */
    public Optional<StoreNode> storeRestoredFrom(String topic, String applicationId) {
        return stores.values().stream()
                .filter(store ->
                        store.changelog().map(own -> own.resolve(applicationId)).equals(Optional.of(topic)))
                .findAny();
    }
}
