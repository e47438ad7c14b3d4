package io.streamwright.change.fill;

import io.streamwright.topology.Blueprint;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.TopologyNode;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The nodes that get the updates of a table's {@code count()}, directly or through filters and mappings without a store.
 *
 * <p>A count of 0 is no deletion, so its stream operators need not expect a null. A rebuild therefore empties a group for them as a subtraction
 * does. Outputs and tables get a tombstone.
 *
 * @param streamOperators those that follow a {@code toStream}
 * @param others the sinks and tables
 */
record CountReaders(Set<String> streamOperators, Set<String> others) {
    /** Returns the readers of a table; empty if it is no such count, or has no stream operator. */
    static Optional<CountReaders> of(TableOperator table, Blueprint topology) {
        SubTopology part = topology.subTopologies().stream()
                .filter(own -> table.store().filter(own.stores()::contains).isPresent())
                .findAny()
                .orElse(null);
        if (part == null || table.kind() != Kind.AGGREGATION || !isAddedBy("count", table.node(), part)) {
            return Optional.empty();
        }
        Set<String> way = new HashSet<>(Set.of(table.node()));
        Set<String> streams = new HashSet<>();
        Set<String> streamOperators = new HashSet<>();
        Set<String> others = new HashSet<>();
        for (TopologyNode node : part.nodes()) {
            TableOperator own = topology.tables().ofNode(node.name());
            boolean followsStream = !Collections.disjoint(node.parents(), streams);
            if (!followsStream && Collections.disjoint(node.parents(), way)) {
                continue;
            }
            if (own == null) {
                boolean isOperator =
                        followsStream && node instanceof ProcessorNode && !isAddedBy("writeTo", node.name(), part);
                (isOperator ? streamOperators : others).add(node.name());
            } else if (own.kind() == Kind.TO_STREAM) {
                streams.add(node.name());
            } else {
                (own.kind() == Kind.TRANSFORMATION && own.store().isEmpty() ? way : others).add(node.name());
            }
        }
        return streamOperators.isEmpty() ? Optional.empty() : Optional.of(new CountReaders(streamOperators, others));
    }

    private static boolean isAddedBy(String method, String node, SubTopology part) {
        CallSite site = part.callSites().get(node);
        return site != null && site.method().equals(method);
    }
}
