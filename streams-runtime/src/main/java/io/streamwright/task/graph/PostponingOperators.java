package io.streamwright.task.graph;

import io.streamwright.task.fault.RecordFaults;
import io.streamwright.topology.SubTopology;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the operators of a graph that need a {@link PostponedFault}. */
final class PostponingOperators {
    private PostponingOperators() {}

    /** Gives one to each such operator. Takes the initialized nodes, parents first. */
    static void attachTo(List<GraphNode> nodes, SubTopology definition, RecordFaults faults) {
        Set<GraphNode> behindUserCode = new HashSet<>();
        Set<GraphNode> ofTables = new HashSet<>();
        Set<String> feedingTables = new HashSet<>();
        Set<String> connected = new HashSet<>();
        Set<GraphNode> withState = new HashSet<>();
        for (GraphNode node : nodes) {
            if (!(node instanceof ProcessorStep step)) {
                continue;
            }
            boolean isOperator = step.time().isBuiltIn();
            if (step.mayCatch) {
                behindUserCode.add(step); // a decorator runs before its operator
            }
            if (behindUserCode.contains(step)) {
                behindUserCode.addAll(List.of(step.children()));
            }
            // A join only looks up the stores of earlier nodes.
            if (connected.addAll(step.stores()) || step.context().table().isPresent()) {
                withState.add(step);
            }
            if (ofTables.contains(step) || step.context().table().isPresent()) {
                for (GraphNode child : step.children()) {
                    if (!endsTable(child, definition)) {
                        ofTables.add(child);
                    }
                }
            }
            if (isOperator
                    && behindUserCode.contains(step)
                    && (ofTables.contains(step) || !step.stores().isEmpty())) {
                step.postponed = new PostponedFault(faults, feedingTables);
            }
        }
        for (GraphNode node : nodes.reversed()) {
            // A sink that gets the updates of a table writes them for another task.
            if (ofTables.contains(node)
                    && (!(node instanceof ProcessorStep step)
                            || withState.contains(step)
                            || Stream.of(step.children()).map(GraphNode::name).anyMatch(feedingTables::contains))) {
                feedingTables.add(node.name());
            }
        }
    }

    private static boolean endsTable(GraphNode node, SubTopology definition) {
        return Optional.ofNullable(definition.callSites().get(node.name()))
                .filter(site -> site.method().equals("toStream"))
                .isPresent();
    }
}
