package io.streamwright.topology;

import com.google.common.graph.GraphBuilder;
import com.google.common.graph.MutableGraph;
import com.google.common.graph.Traverser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Splits a topology's nodes into sub-topologies.
 *
 * <p>Two nodes belong together if one forwards to the other or they share a store. Sub-topologies are numbered in the
 * order of their first nodes, as in Kafka Streams, so a migrated application keeps its task ids.
 */
final class NodeGroups {

    private NodeGroups() {}

    /**
     * Splits the nodes into sub-topologies, which are returned in id order, each with its nodes in the order given.
     *
     * @param nodes all nodes, parents before children
     * @param storesOf the stores of each processor that has any, by the processor's name
     */
    static List<List<TopologyNode>> split(Collection<TopologyNode> nodes, Map<String, Set<String>> storesOf) {
        MutableGraph<String> links =
                GraphBuilder.undirected().allowsSelfLoops(true).build();
        nodes.forEach(node -> links.addNode(node.name()));
        nodes.forEach(node -> node.parents().forEach(parent -> links.putEdge(parent, node.name())));
        Map<String, String> firstUser = new HashMap<>();
        storesOf.forEach((processor, stores) ->
                stores.forEach(store -> links.putEdge(firstUser.computeIfAbsent(store, _ -> processor), processor)));
        List<List<TopologyNode>> groups = new ArrayList<>();
        Map<String, List<TopologyNode>> groupOf = new HashMap<>();
        for (TopologyNode node : nodes) {
            if (!groupOf.containsKey(node.name())) {
                List<TopologyNode> group = new ArrayList<>();
                groups.add(group);
                Traverser.forGraph(links).breadthFirst(node.name()).forEach(linked -> groupOf.put(linked, group));
            }
            Objects.requireNonNull(groupOf.get(node.name())).add(node);
        }
        return groups;
    }
}
