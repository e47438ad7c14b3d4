package io.streamwright.topology;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Splits a topology's nodes into sub-topologies.
 *
 * <p>Two nodes belong together if one forwards to the other or they share a store. Sub-topologies are numbered in the
 * order of their first nodes, as in Kafka Streams, so a migrated application keeps its task ids. Each instance is
 * confined to one call of {@link #split}.
 */
final class NodeGroups {
    /**
     * Each node's parent, by name, in the union-find structure that groups nodes into sub-topologies. A root maps to
     * itself.
     */
    private final Map<String, String> representative = new HashMap<>();

    private NodeGroups() {}

    /**
     * Splits the nodes into sub-topologies, which are returned in id order, each with its nodes in the order given.
     *
     * @param nodes all nodes, parents before children
     * @param storesOf the stores of each processor that has any, by the processor's name
     */
    static List<List<TopologyNode>> split(Collection<TopologyNode> nodes, Map<String, Set<String>> storesOf) {
        NodeGroups groups = new NodeGroups();
        nodes.forEach(node -> groups.representative.put(node.name(), node.name()));
        nodes.forEach(node -> node.parents().forEach(parent -> groups.unite(parent, node.name())));
        Map<String, String> firstUser = new HashMap<>();
        storesOf.forEach((processor, stores) -> stores.forEach(store -> {
            String first = firstUser.putIfAbsent(store, processor);
            if (first != null) {
                groups.unite(first, processor);
            }
        }));
        Map<String, List<TopologyNode>> byRoot = new LinkedHashMap<>();
        for (TopologyNode node : nodes) {
            byRoot.computeIfAbsent(groups.root(node.name()), root -> new ArrayList<>())
                    .add(node);
        }
        return List.copyOf(byRoot.values());
    }

    private void unite(String one, String other) {
        representative.put(root(one), root(other));
    }

    private String root(String node) {
        String current = node;
        String next = of(current);
        while (!next.equals(current)) {
            // Halve the path, so that long chains of nodes stay cheap.
            representative.put(current, of(next));
            current = next;
            next = of(current);
        }
        return current;
    }

    private String of(String node) {
        String found = representative.get(node);
        if (found == null) {
            throw new IllegalStateException("node " + node + " was not added");
        }
        return found;
    }
}
