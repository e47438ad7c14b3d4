package io.streamwright.task.time;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.state.KeyValueStoreSpec;
import io.streamwright.state.SpecifiedStoreBuilder;
import io.streamwright.state.StoreLocation;
import io.streamwright.task.input.TimeTable;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Describes how the nodes, stores and repartition topics of a sub-topology depend on event time. Immutable. */
final class TimeFlow {
    private final SetMultimap<String, String> sourcesByNode = HashMultimap.create();
    private final SetMultimap<String, String> storeUsers = HashMultimap.create();
    private final SetMultimap<String, String> storeWriters = HashMultimap.create();
    private final SetMultimap<String, String> sinksByTopic = HashMultimap.create();
    private final Set<String> userProcessors = new HashSet<>();
    private final boolean buffersInMemory;
    private final boolean waitsForTables;
    private final TimeTable table;

    TimeFlow(SubTopology subTopology, Blueprint topology, String applicationId) {
        for (TopologyNode node : subTopology.nodes()) {
            if (node instanceof SourceNode) {
                sourcesByNode.put(node.name(), node.name());
            }
            node.parents().forEach(parent -> sourcesByNode.putAll(node.name(), List.copyOf(sourcesByNode.get(parent))));
            if (node instanceof ProcessorNode processor && !processor.work().isBuiltIn()) {
                userProcessors.add(node.name());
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
        for (StoreNode store : timedStores) {
            List<String> users = subTopology.nodes().stream()
                    .map(TopologyNode::name)
                    .filter(store.processors()::contains)
                    .toList();
            users.forEach(user -> storeUsers.putAll(user, users));
            users.stream().skip(1).forEach(reader -> storeWriters.put(reader, users.get(0)));
        }
        this.buffersInMemory = timedStores.stream().anyMatch(TimeFlow::isInMemory);
        this.waitsForTables = subTopology.tableJoins().waitsForUpstream();
        List<TimeTable.Column> columns = new ArrayList<>(OutputProgress.columns(sinksByTopic.keySet()));
        columns.add(lowerBounds(storeUsers.keySet(), TimeFlow::newestKey));
        columns.add(lowerBounds(userProcessors, TimeFlow::shiftKey));
        this.table = new TimeTable(columns);
    }

    static String shiftKey(String node) {
        return "shift/" + node;
    }

    static String newestKey(String node) {
        return "received/" + node;
    }

    private static TimeTable.Column lowerBounds(Set<String> nodes, UnaryOperator<String> key) {
        return new TimeTable.Column(nodes.stream().sorted().map(key).toList(), TimeTable.Rounding.DOWN);
    }

    /** Returns the names of the times that a task saves for each of its nodes and outputs. */
    TimeTable table() {
        return table;
    }

    private static boolean followsTime(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builder
                && (!(builder.spec() instanceof KeyValueStoreSpec<?, ?> spec) || spec.rowsByTime());
    }

    private static boolean isInMemory(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builder
                && builder.spec().location().equals(Optional.of(StoreLocation.IN_MEMORY));
    }

    /**
     * Returns whether there is a store that expires or buffers by time, a stream that waits for a repartitioned table,
     * or a user's processor, which may use time.
     */
    boolean usesTime() {
        return !storeUsers.isEmpty() || waitsForTables || !userProcessors.isEmpty();
    }

    /** Returns whether an in-memory store keeps entries until time advances, and so fills the heap while time waits. */
    boolean buffersInMemory() {
        return buffersInMemory;
    }

    /** Returns the nodes that use a store which expires or buffers by time. */
    Set<String> timedNodes() {
        return storeUsers.keySet();
    }

    /** Returns the nodes that share such a store with {@code node}, itself included. */
    Set<String> storeUsers(String node) {
        return storeUsers.get(node);
    }

    /** Returns the first user of each such store, unless that is {@code node}. It never depends on the later ones. */
    Set<String> storeWriters(String node) {
        return storeWriters.get(node);
    }

    Set<String> userProcessors() {
        return userProcessors;
    }

    /**
     * Returns the source nodes whose records can reach {@code node}. Edges to earlier nodes are ignored, so that following
     * this relation never leads to a cycle, although a foreign-key join makes sub-topologies feed each other.
     */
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

    /** Returns the source nodes whose records can reach a repartition topic. */
    Set<String> sourcesOf(String topic) {
        return sinksOf(topic).stream()
                .flatMap(sink -> sourcesByNode.get(sink).stream())
                .collect(Collectors.toSet());
    }
}
