package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.Tables;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the stores that the updates of a table reach. Thread-safe. */
final class UpdatePaths {
    final Tables tables;
    private final Blueprint topology;
    private final Flow flow;
    private final Map<String, List<String>> outputs = new ConcurrentHashMap<>();
    private final Map<String, List<String>> stores = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> reached = new ConcurrentHashMap<>();

    UpdatePaths(Blueprint topology) {
        this.tables = topology.tables();
        this.topology = topology;
        this.flow = new Flow(topology);
    }

    /** Returns whether a node is a table's, or takes a table's updates to or from a repartition topic. */
    boolean carriesUpdates(String node) {
        return tables.ofNode(node) != null
                || tables.all().stream()
                        .flatMap(table -> table.topics().stream())
                        .anyMatch(way ->
                                way.sender().equals(node) || way.readers().containsValue(node));
    }

    /** Returns the tables with a store, from a node on, that derive from the updates which pass it. */
    List<TableOperator> derivedFrom(String node) {
        return reachedFrom(node).stream()
                .flatMap(name -> Stream.ofNullable(tables.ofNode(name)))
                .filter(UpdatePaths::storesDerivedRows)
                .toList();
    }

    private static boolean storesDerivedRows(@Nullable TableOperator table) {
        return table != null
                && table.isDerived()
                && !table.isBuffer()
                && table.store().isPresent();
    }

    /** Returns the topics that a node's records reach without passing a table that {@link #derivedFrom} returns. */
    List<String> outputsFrom(String node) {
        return outputs.computeIfAbsent(
                node,
                _ -> topology.outputsOf(flow.from(
                        node,
                        next -> !(storesDerivedRows(tables.ofNode(next))
                                && reachedFrom(node).contains(next)))));
    }

    /** Returns the stores of all kinds that a node and those behind it use, in the order of their names. */
    List<String> storesBehind(String node) {
        return stores.computeIfAbsent(node, _ -> {
            Set<String> behind = flow.from(node);
            return topology.stores().values().stream()
                    .filter(store -> !Collections.disjoint(behind, store.processors()))
                    .map(StoreNode::name)
                    .sorted()
                    .toList();
        });
    }

    /** Returns whether a node's records reach a store that goes by event time. */
    boolean reachesTimedStore(String node) {
        return storesBehind(node).stream()
                .anyMatch(store ->
                        requireNonNull(topology.stores().get(store)).role().isTimed());
    }

    private Set<String> reachedFrom(String node) {
        return reached.computeIfAbsent(
                node,
                _ -> flow.from(node, next -> {
                    TableOperator table = tables.ofNode(next);
                    return table == null || table.isDerived();
                }));
    }

    /**
     * Returns the aggregations for which an update of a table can be repeated at any later time. It must pass no state on its way, and
     * not have got beyond the selector, which may have sent half of it.
     *
     * @param stoppedAt the first node that has not processed it
     */
    List<TableOperator> repeatableBehind(TableOperator table, String stoppedAt) {
        return tables
                .behind(
                        table,
                        next -> next.kind() == Kind.TRANSFORMATION
                                && next.store().isEmpty()
                                && !next.usesState())
                .stream()
                .filter(next -> next.kind() == Kind.AGGREGATION
                        && reachedFrom(stoppedAt)
                                .contains(next.topics().orElseThrow().sender()))
                .toList();
    }

    /** Returns the aggregations to which a node passes on an old value that a store before it has given. */
    List<TableOperator> subtractingBehind(String node) {
        return derivedFrom(node).stream()
                .filter(table -> table.kind() == Kind.AGGREGATION
                        && reachedFrom(node)
                                .contains(table.topics().orElseThrow().gate()))
                .filter(table -> tables.before(table, other -> other.store().isEmpty()).stream()
                        .anyMatch(stored -> stored.store().isPresent()
                                && !reachedFrom(node).contains(stored.node())
                                && reachedFrom(stored.node()).contains(node)))
                .toList();
    }

    /** Returns the nodes behind a table that are not on the way to some aggregations. */
    Set<String> besideWay(TableOperator table, List<TableOperator> ends) {
        return Set.copyOf(Sets.difference(
                flow.from(table.node()),
                flow.to(ends.stream().map(TableOperator::node).collect(Collectors.toSet()))));
    }

    static List<String> storesOf(List<TableOperator> operators) {
        return operators.stream().flatMap(table -> table.store().stream()).toList();
    }
}
