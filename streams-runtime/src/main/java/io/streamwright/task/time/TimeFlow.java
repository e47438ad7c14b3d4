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
import java.util.stream.Collectors;

/**
 * How the nodes, stores and repartition topics of a sub-topology depend on event time. A <em>timed</em> store expires or
 * buffers entries by time.
 *
 * @param sources by node, the source nodes whose records can reach it. Edges to earlier nodes are ignored, so that this
 *     relation has no cycle, although a foreign-key join makes sub-topologies feed each other.
 * @param storeUsers by node, the nodes that share a timed store with it, itself included
 * @param storeWriters by node, the first user of each of its timed stores, unless that is the node itself
 * @param sinks by repartition topic, the nodes that write it
 * @param usesTime whether there is a timed store, a stream that waits for a repartitioned table, a call, a delay or a user's processor
 * @param buffersInMemory whether a timed store is in memory, and so fills the heap while time waits
 * @param table the names of the times that a task saves for each of its nodes and outputs
 */
record TimeFlow(
        SetMultimap<String, String> sources,
        SetMultimap<String, String> storeUsers,
        SetMultimap<String, String> storeWriters,
        SetMultimap<String, String> sinks,
        Set<String> userProcessors,
        boolean usesTime,
        boolean buffersInMemory,
        TimeTable table) {

    static TimeFlow of(SubTopology subTopology, Blueprint topology, String applicationId) {
        SetMultimap<String, String> sources = HashMultimap.create();
        SetMultimap<String, String> sinks = HashMultimap.create();
        Set<String> processors = new HashSet<>();
        for (TopologyNode node : subTopology.nodes()) {
            node.parents().forEach(parent -> sources.putAll(node.name(), List.copyOf(sources.get(parent))));
            if (node instanceof SourceNode) {
                sources.put(node.name(), node.name());
            } else if (node instanceof ProcessorNode processor
                    && !processor.work().isBuiltIn()) {
                processors.add(node.name());
            } else if (node instanceof SinkNode sink
                    && sink.target() instanceof SinkNode.FixedTopic fixed
                    && fixed.topic().internal()) {
                sinks.put(fixed.topic().resolve(applicationId), node.name());
            }
        }
        SetMultimap<String, String> users = HashMultimap.create();
        SetMultimap<String, String> writers = HashMultimap.create();
        boolean inMemory = false;
        for (StoreNode store : topology.stores().values()) {
            if (subTopology.stores().contains(store.name())
                    && store.builder() instanceof SpecifiedStoreBuilder<?> builder
                    && (!(builder.spec() instanceof KeyValueStoreSpec<?, ?> spec) || spec.rowsByTime())) {
                List<String> nodes = subTopology.nodes().stream()
                        .map(TopologyNode::name)
                        .filter(store.processors()::contains)
                        .toList();
                nodes.forEach(user -> users.putAll(user, nodes));
                nodes.stream().skip(1).forEach(reader -> writers.put(reader, nodes.get(0)));
                inMemory |= builder.spec().location().equals(Optional.of(StoreLocation.IN_MEMORY));
            }
        }
        List<TimeTable.Column> columns = new ArrayList<>(WriterProgress.columns(sinks.keySet()));
        columns.add(TimeTable.Column.of(users.keySet(), TimeFlow::newestKey, TimeTable.Rounding.DOWN));
        columns.add(TimeTable.Column.of(processors, TimeFlow::shiftKey, TimeTable.Rounding.DOWN));
        boolean usesTime = subTopology.delaysRecords()
                || !users.isEmpty()
                || subTopology.tableJoins().waitsForUpstream()
                || !processors.isEmpty();
        return new TimeFlow(sources, users, writers, sinks, processors, usesTime, inMemory, new TimeTable(columns));
    }

    static String shiftKey(String node) {
        return "shift/" + node;
    }

    static String newestKey(String node) {
        return "received/" + node;
    }

    /** Returns the source nodes whose records can reach a repartition topic. */
    Set<String> sourcesOf(String topic) {
        return sinks.get(topic).stream()
                .flatMap(sink -> sources.get(sink).stream())
                .collect(Collectors.toSet());
    }
}
