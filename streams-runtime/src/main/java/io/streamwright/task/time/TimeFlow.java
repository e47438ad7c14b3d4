package io.streamwright.task.time;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.graph.Graph;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import com.google.common.graph.Traverser;
import io.streamwright.state.KeyValueStoreSpec;
import io.streamwright.state.SpecifiedStoreBuilder;
import io.streamwright.state.StoreLocation;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes whether a sub-topology depends on event time, and which source nodes determine the time of each node and of
 * each repartition topic that it writes. Immutable.
 */
final class TimeFlow {
    private final SetMultimap<String, String> sourcesByNode = HashMultimap.create();
    private final SetMultimap<String, String> scopeByNode = HashMultimap.create();
    private final SetMultimap<String, String> clockScopeByNode = HashMultimap.create();
    private final SetMultimap<String, String> sinksByTopic = HashMultimap.create();
    private final Set<String> behindUserCode = new HashSet<>();
    private final boolean usesTime;
    private final boolean buffersInMemory;

    TimeFlow(SubTopology subTopology, Blueprint topology, String applicationId) {
        for (TopologyNode node : subTopology.nodes()) {
            if (node instanceof SourceNode) {
                sourcesByNode.put(node.name(), node.name());
            }
            inherit(sourcesByNode, node.name(), node.parents());
            if ((node instanceof ProcessorNode processor && !processor.work().isBuiltIn())
                    || !Collections.disjoint(behindUserCode, node.parents())) {
                behindUserCode.add(node.name());
            }
            if (node instanceof SinkNode sink
                    && sink.target() instanceof SinkNode.FixedTopic fixed
                    && fixed.topic().internal()) {
                sinksByTopic.put(fixed.topic().resolve(applicationId), node.name());
            }
        }
        List<StoreNode> timedStores = topology.stores().values().stream()
                .filter(store -> subTopology.stores().contains(store.name()) && followsTime(store))
                .toList();
        widenScopes(subTopology, timedStores);
        clockScopeByNode.putAll(scopeByNode);
        if (!scopeByNode.equals(sourcesByNode)) {
            narrowClockScopes(subTopology, topology);
        }
        this.buffersInMemory = timedStores.stream().anyMatch(TimeFlow::isInMemory);
        this.usesTime = !timedStores.isEmpty() || !behindUserCode.isEmpty();
    }

    private static boolean followsTime(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builder
                && (!(builder.spec() instanceof KeyValueStoreSpec<?, ?> spec) || spec.rowsByTime());
    }

    private static boolean isInMemory(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builder
                && builder.spec().location().equals(Optional.of(StoreLocation.IN_MEMORY));
    }

    private void widenScopes(SubTopology subTopology, List<StoreNode> timedStores) {
        scopeByNode.putAll(sourcesByNode);
        int sizeBefore;
        do {
            sizeBefore = scopeByNode.size();
            timedStores.forEach(
                    store -> store.processors().forEach(node -> inherit(scopeByNode, node, store.processors())));
            subTopology.nodes().forEach(node -> inherit(scopeByNode, node.name(), node.parents()));
        } while (scopeByNode.size() > sizeBefore);
    }

    private void narrowClockScopes(SubTopology subTopology, Blueprint topology) {
        Traverser<String> upstream = Traverser.forGraph(Graphs.transpose(dataFlow(topology)));
        for (String source : Set.copyOf(scopeByNode.values())) {
            for (String feeder : upstream.breadthFirst(source)) {
                if (!sourcesByNode.containsEntry(feeder, source)) {
                    clockScopeByNode.remove(feeder, source);
                }
            }
        }
        // Otherwise two branches of one table would each wait for the topic that the other feeds.
        for (TopologyNode node : subTopology.nodes()) {
            for (String parent : node.parents()) {
                Set<String> ignored = Sets.difference(scope(parent), clockScope(parent));
                clockScope(node.name()).removeAll(Set.copyOf(Sets.difference(ignored, upstreamSources(node.name()))));
            }
        }
    }

    /** Returns the nodes of all sub-topologies, with an edge to each child and from each sink to its topic's source. */
    private static Graph<String> dataFlow(Blueprint topology) {
        MutableGraph<String> flow =
                GraphBuilder.directed().allowsSelfLoops(true).build();
        List<TopologyNode> nodes = topology.subTopologies().stream()
                .flatMap(part -> part.nodes().stream())
                .toList();
        SetMultimap<TopicRef, String> sinks = HashMultimap.create();
        for (TopologyNode node : nodes) {
            flow.addNode(node.name());
            node.parents().forEach(parent -> flow.putEdge(parent, node.name()));
            if (node instanceof SinkNode sink && sink.target() instanceof SinkNode.FixedTopic fixed) {
                sinks.put(fixed.topic(), node.name());
            }
        }
        for (TopologyNode node : nodes) {
            if (node instanceof SourceNode source) {
                source.topics().forEach(topic -> sinks.get(topic).forEach(sink -> flow.putEdge(sink, source.name())));
            }
        }
        return flow;
    }

    private static void inherit(SetMultimap<String, String> sources, String node, Collection<String> others) {
        others.forEach(other -> sources.putAll(node, List.copyOf(sources.get(other))));
    }

    /**
     * Returns whether the sub-topology depends on event time: it has a store that expires or buffers entries by time,
     * or a user's processor, which might use stream time.
     */
    boolean usesTime() {
        return usesTime;
    }

    /**
     * Returns whether the sub-topology has an in-memory store that keeps entries until event time advances, and so
     * fills the heap while an upstream task lags.
     */
    boolean buffersInMemory() {
        return buffersInMemory;
    }

    /**
     * Returns the names of the source nodes whose progress limits the expiry of {@code node}'s stores: those upstream of
     * it, and those upstream of nodes with which it shares an expiring store.
     */
    Set<String> scope(String node) {
        return scopeByNode.get(node);
    }

    /**
     * Returns the names of the source nodes whose progress limits the event time of {@code node}: its {@link #scope},
     * without the repartition topics that it feeds, or that one of its ancestors ignores. Their watermarks wait
     * for the node's own results, so waiting for them would stop time.
     */
    Set<String> clockScope(String node) {
        return clockScopeByNode.get(node);
    }

    /** Returns the names of the source nodes whose records can reach {@code node}. */
    Set<String> upstreamSources(String node) {
        return sourcesByNode.get(node);
    }

    /** Returns the repartition topics that the sub-topology writes. */
    Set<String> outputTopics() {
        return sinksByTopic.keySet();
    }

    Set<String> sinksOf(String topic) {
        return sinksByTopic.get(topic);
    }

    /** Returns whether records pass a user's processor, which may change their timestamps, on the way to a topic. */
    boolean mayShiftTimestamps(String topic) {
        return !Collections.disjoint(behindUserCode, sinksOf(topic));
    }

    /**
     * Returns the names of the source nodes whose records can reach a repartition topic. Edges to earlier nodes are
     * ignored, so that following this relation never leads to a cycle, although a foreign-key join makes sub-topologies
     * feed each other.
     */
    Set<String> sourcesOf(String topic) {
        return sinksOf(topic).stream()
                .flatMap(sink -> sourcesByNode.get(sink).stream())
                .collect(Collectors.toSet());
    }
}
