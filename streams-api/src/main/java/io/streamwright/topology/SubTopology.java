package io.streamwright.topology;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The part of a topology that one task runs: nodes connected without a topic in between, and their stores.
 *
 * @param id the sub-topology number used in task ids
 * @param nodes the nodes, parents before children
 * @param callSites the location in user code that created each node, by node name, where known
 */
public record SubTopology(
        int id, List<TopologyNode> nodes, Set<String> stores, Map<String, CallSite> callSites, TableJoins tableJoins) {
    public SubTopology {
        nodes = List.copyOf(nodes);
        stores = Set.copyOf(stores);
        callSites = Map.copyOf(callSites);
    }

    public List<SourceNode> sources() {
        return ImmutableList.copyOf(Iterables.filter(nodes, SourceNode.class));
    }

    public List<SinkNode> sinks() {
        return ImmutableList.copyOf(Iterables.filter(nodes, SinkNode.class));
    }

    /** Returns the fixed topics of its sinks. */
    public List<TopicRef> outputs() {
        return sinks().stream().flatMap(sink -> sink.topic().stream()).toList();
    }

    /** Returns a node's name for messages, followed by its call site if known. */
    public String label(String node) {
        CallSite site = callSites.get(node);
        return site == null ? node : node + " (" + site + ")";
    }

    /**
     * Returns a copy that contains only the named processor and its parent source, for restoring a store by
     * reprocessing the source topic.
     */
    public SubTopology keeping(String processor) {
        List<TopologyNode> kept = nodes.stream()
                .filter(node -> node.name().equals(processor))
                .flatMap(keeper -> Stream.concat(
                        nodes.stream().filter(node -> keeper.parents().contains(node.name())), Stream.of(keeper)))
                .toList();
        return new SubTopology(id, kept, stores, callSites, TableJoins.NONE);
    }

    /** Returns whether it has an operator that forwards its records later; see {@link DelaysRecords}. */
    public boolean delaysRecords() {
        return nodes.stream()
                .anyMatch(node -> node instanceof ProcessorNode processor
                        && processor.work().delay().isPresent());
    }
}
