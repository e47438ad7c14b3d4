package io.streamwright.topology;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.streamwright.TopologyDescription;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The result of {@code Topology.describe()}, implementing {@link TopologyDescription}. Sub-topologies and global stores
 * iterate in id order.
 */
record DescribedTopology(
        Set<TopologyDescription.Subtopology> subtopologies, Set<TopologyDescription.GlobalStore> globalStores)
        implements TopologyDescription {

    /**
     * Describes a topology.
     *
     * @param groups the nodes of each sub-topology, by id
     * @param globalKeepers the processors that update global stores
     * @param storesOf the connected stores, by processor name
     */
    static DescribedTopology of(
            List<List<TopologyNode>> groups, Set<String> globalKeepers, Map<String, Set<String>> storesOf) {
        Set<TopologyDescription.Subtopology> parts = new LinkedHashSet<>();
        Set<TopologyDescription.GlobalStore> globals = new LinkedHashSet<>();
        for (int id = 0; id < groups.size(); id++) {
            Set<TopologyDescription.Node> nodes = nodes(groups.get(id), storesOf);
            if (nodes.stream().anyMatch(node -> globalKeepers.contains(node.name()))) {
                globals.add(global(id, nodes));
            } else {
                parts.add(new Part(id, nodes));
            }
        }
        return new DescribedTopology(Collections.unmodifiableSet(parts), Collections.unmodifiableSet(globals));
    }

    private static Global global(int id, Set<TopologyDescription.Node> nodes) {
        TopologyDescription.Source source = only(nodes, TopologyDescription.Source.class);
        return new Global(id, source, only(nodes, TopologyDescription.Processor.class));
    }

    private static <N extends TopologyDescription.Node> N only(Set<TopologyDescription.Node> nodes, Class<N> kind) {
        return nodes.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("a global store lacks a node: " + nodes));
    }

    private static Set<TopologyDescription.Node> nodes(List<TopologyNode> group, Map<String, Set<String>> storesOf) {
        List<PrintOrder.Place> places = PrintOrder.of(group);
        Map<String, DescribedNode> described = new LinkedHashMap<>();
        for (PrintOrder.Place place : places) {
            described.put(
                    place.name(),
                    switch (place.node()) {
                        case SourceNode node -> new DescribedNode.Source(node);
                        case ProcessorNode node ->
                            new DescribedNode.Processor(node, storesOf.getOrDefault(node.name(), Set.of()));
                        case SinkNode node -> new DescribedNode.Sink(node);
                    });
        }
        for (PrintOrder.Place place : places) {
            DescribedNode node = requireNonNull(described.get(place.name()));
            node.link(named(place.predecessors(), described), named(place.successors(), described));
        }
        return Collections.unmodifiableSet(new LinkedHashSet<>(described.values()));
    }

    private static List<DescribedNode> named(List<String> names, Map<String, DescribedNode> described) {
        return names.stream().map(name -> requireNonNull(described.get(name))).toList();
    }

    @Override
    public String toString() {
        Map<Integer, Object> byId = new TreeMap<>();
        subtopologies.forEach(part -> byId.put(part.id(), part));
        globalStores.forEach(global -> byId.put(global.id(), global));
        return "Topologies:\n "
                + byId.values().stream().map(part -> "  " + part).collect(joining());
    }

    /** The source and processor that update a global store. */
    private record Global(int id, TopologyDescription.Source source, TopologyDescription.Processor processor)
            implements TopologyDescription.GlobalStore {
        @Override
        public String toString() {
            return "Sub-topology: " + id + " for global store (will not generate tasks)\n    " + source + "\n    "
                    + processor + "\n";
        }
    }

    private record Part(int id, Set<TopologyDescription.Node> nodes) implements TopologyDescription.Subtopology {
        @Override
        public String toString() {
            return "Sub-topology: " + id + "\n"
                    + nodes.stream().map(node -> "    " + node + "\n").collect(joining()) + "\n";
        }
    }
}
