package io.streamwright.change.fill;

import io.streamwright.topology.Blueprint;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopologyNode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that get the updates of a table's {@code count()}, directly or through filters and mappings without a store.
 *
 * <p>A count of 0 is no deletion, so its stream operators need not expect a null. A rebuild therefore empties a group for them as a subtraction
 * does. Outputs and tables get a tombstone, unless one of those tables has such operators itself.
 *
 * @param streamOperators those that follow a {@code toStream}
 * @param others the sinks and tables
 * @param keepsEmptyGroups whether a stream operator lies behind a suppression or a mapping with a store. Those repeat the count's row, so that must be 0
 */
record CountReaders(Set<String> streamOperators, Set<String> others, boolean keepsEmptyGroups) {
    /** Returns the readers of a table; empty if it is no such count, or has no stream operator. */
    static Optional<CountReaders> of(TableOperator table, Blueprint topology) {
        SubTopology part = topology.subTopologies().stream()
                .filter(own -> table.store().filter(own.stores()::contains).isPresent())
                .findAny()
                .orElse(null);
        if (part == null || table.kind() != Kind.AGGREGATION || !isAddedBy("count", table.node(), part)) {
            return Optional.empty();
        }
        Tables tables = topology.tables();
        Predicate<TableOperator> isUnstored =
                next -> next.kind() == Kind.TRANSFORMATION && next.store().isEmpty();
        List<TableOperator> direct = tables.behind(table, isUnstored);
        Set<String> streamOperators = streamOperatorsOf(direct, tables, part);
        Set<String> all = streamOperatorsOf(
                tables.behind(table, next -> next.kind() == Kind.TRANSFORMATION || next.kind() == Kind.SUPPRESSION),
                tables,
                part);
        Set<String> way = Stream.concat(
                        Stream.of(table), direct.stream().filter(isUnstored.or(next -> next.kind() == Kind.TO_STREAM)))
                .map(TableOperator::node)
                .collect(Collectors.toSet());
        Set<String> others = childrenOf(way, part)
                .map(TopologyNode::name)
                .filter(node -> !way.contains(node) && !streamOperators.contains(node))
                .collect(Collectors.toSet());
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(new CountReaders(streamOperators, others, !all.equals(streamOperators)));
    }

    private static Set<String> streamOperatorsOf(List<TableOperator> operators, Tables tables, SubTopology part) {
        Set<String> streams = operators.stream()
                .filter(next -> next.kind() == Kind.TO_STREAM)
                .map(TableOperator::node)
                .collect(Collectors.toSet());
        return childrenOf(streams, part)
                .filter(ProcessorNode.class::isInstance)
                .map(TopologyNode::name)
                .filter(node -> tables.ofNode(node) == null && !isAddedBy("writeTo", node, part))
                .collect(Collectors.toSet());
    }

    private static Stream<TopologyNode> childrenOf(Set<String> parents, SubTopology part) {
        return part.nodes().stream().filter(node -> !Collections.disjoint(node.parents(), parents));
    }

    private static boolean isAddedBy(String method, String node, SubTopology part) {
        CallSite site = part.callSites().get(node);
        return site != null && site.method().equals(method);
    }
}
