package io.streamwright.change.replay;

import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.TableRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@code groupBy} of a table whose rows can be computed from those of the nearest stores before it. Immutable.
 *
 * @param sender the node of its selector
 * @param storeByEntry for each first node of the way, the store whose updates it gets
 * @param way the nodes behind those stores, up to the sender
 * @param ownWay those of them that serve nothing else
 */
record Grouping(
        String sender,
        TableRows rows,
        List<TableOperator> aggregations,
        Map<String, String> storeByEntry,
        Set<String> way,
        Set<String> ownWay) {

    static List<Grouping> allOf(Blueprint topology) {
        List<TableOperator> aggregations = topology.tables().all().stream()
                .filter(table -> table.kind() == Kind.AGGREGATION)
                .toList();
        var flow = new Flow(topology);
        return Multimaps.index(
                        aggregations, table -> table.topics().orElseThrow().sender())
                .asMap()
                .entrySet()
                .stream()
                .flatMap(shared -> of(shared.getKey(), List.copyOf(shared.getValue()), topology, flow).stream())
                .toList();
    }

    private static Optional<Grouping> of(
            String sender, List<TableOperator> aggregations, Blueprint topology, Flow flow) {
        TableOperator any = aggregations.getFirst();
        List<TableOperator> stored = new ArrayList<>();
        if (any.rows().isEmpty()
                || any.usesState()
                || !addNearestStored(topology.tables().parentsOf(any).getFirst(), topology, stored)) {
            return Optional.empty();
        }
        Map<String, String> storeByNode = stored.stream()
                .collect(Collectors.toMap(
                        TableOperator::node, table -> table.store().orElseThrow()));
        Set<String> way = Set.copyOf(Sets.difference(flow.to(Set.of(sender)), flow.to(storeByNode.keySet())));
        Map<String, String> storeByEntry = new TreeMap<>();
        topology.nodes(way)
                .forEach(node -> node.parents().stream()
                        .filter(storeByNode::containsKey)
                        .forEach(parent -> storeByEntry.put(node.name(), storeByNode.get(parent))));
        Set<String> served = Sets.union(way, flow.from(sender));
        return Optional.of(new Grouping(
                sender,
                any.rows().orElseThrow(),
                aggregations,
                storeByEntry,
                way,
                Set.copyOf(Sets.filter(way, node -> served.containsAll(flow.from(node))))));
    }

    /** Returns false if one update can reach both sides of a join, which then sends its result on its own. */
    private static boolean addNearestStored(TableOperator table, Blueprint topology, List<TableOperator> stored) {
        if (table.store().isPresent()) {
            return stored.add(table);
        }
        List<TableOperator> parents = topology.tables().parentsOf(table);
        boolean isComputed = table.kind() == Kind.TRANSFORMATION
                || (table.kind() == Kind.JOIN
                        && Collections.disjoint(
                                inTask(parents.getFirst(), topology), inTask(parents.getLast(), topology)));
        return isComputed && parents.stream().allMatch(parent -> addNearestStored(parent, topology, stored));
    }

    /** Returns a table, and those whose updates reach it without a topic between, also as a stream. */
    private static Set<TableOperator> inTask(TableOperator last, Blueprint topology) {
        Traverser<String> callers = Traverser.forGraph(
                node -> Iterables.getOnlyElement(topology.nodes(Set.of(node))).parents());
        return Streams.stream(callers.breadthFirst(last.node()))
                .flatMap(node -> Stream.ofNullable(topology.tables().ofNode(node)))
                .collect(Collectors.toSet());
    }

    /** Returns the store that serializes its keys, and beside which its notes are. */
    String keyStore() {
        return rows.keyStores().getFirst();
    }
}
