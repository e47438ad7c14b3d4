package io.streamwright.task.time;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.graph.Traverser;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the user's processors that get the same records in the same order in every run, if their source reads one partition. */
final class InputOrder {
    private InputOrder() {}

    /**
     * Returns those for which all of this holds, also for the other users of their stores. They have one source, whose topics the topology does not write. No DSL operator
     * before them has a store, since caches and calls emit by the wall clock. And there is no global store, which any node could read.
     */
    static Set<String> fixedIn(SubTopology part, Blueprint topology) {
        if (!topology.globals().isEmpty()) {
            return Set.of();
        }
        Map<String, TopologyNode> nodes = Maps.uniqueIndex(part.nodes(), TopologyNode::name);
        Traverser<TopologyNode> upstream = Traverser.forGraph(node -> influencesOn(node, topology)
                .map(nodes::get)
                .filter(Objects::nonNull)
                .toList());
        return part.nodes().stream()
                .filter(node -> node instanceof ProcessorNode processor
                        && !processor.work().isBuiltIn())
                .filter(node -> isFixed(ImmutableList.copyOf(upstream.breadthFirst(node)), topology))
                .map(TopologyNode::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Stream<String> influencesOn(TopologyNode node, Blueprint topology) {
        Set<String> stores = node instanceof ProcessorNode processor ? processor.stores() : Set.of();
        return Stream.concat(
                node.parents().stream(),
                stores.stream()
                        .map(topology.stores()::get)
                        .filter(Objects::nonNull)
                        .flatMap(store -> store.processors().stream()));
    }

    private static boolean isFixed(List<TopologyNode> path, Blueprint topology) {
        List<SourceNode> sources = ImmutableList.copyOf(Iterables.filter(path, SourceNode.class));
        return sources.size() == 1
                && topology.sinks().stream()
                        .flatMap(sink -> sink.topic().stream())
                        .noneMatch(sources.getFirst()::reads)
                && path.stream()
                        .noneMatch(node -> node instanceof ProcessorNode processor
                                && processor.work().isBuiltIn()
                                && !processor.stores().isEmpty());
    }
}
