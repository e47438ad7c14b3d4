package io.streamwright.change.replay;

import com.google.common.collect.Multimaps;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A {@code groupBy} of a table, as far as its {@link Contributions} must know it. Immutable.
 *
 * @param table its input, whose reader is the selector
 */
record GroupedTable(NotedTable table, List<TableOperator> aggregations) {
    /** Returns those that have an aggregation with a changelog, and can ever retract a row. */
    static List<GroupedTable> allOf(Blueprint topology) {
        List<TableOperator> logged = LackedUpdates.loggedAggregations(topology);
        List<TableOperator> aggregations = topology.tables().all().stream()
                .filter(table ->
                        table.kind() == Kind.AGGREGATION && table.rows().isPresent())
                .toList();
        return Multimaps.index(
                        aggregations, table -> table.topics().orElseThrow().sender())
                .asMap()
                .values()
                .stream()
                .filter(shared -> shared.stream().anyMatch(logged::contains))
                .flatMap(shared -> of(shared, topology).stream())
                .toList();
    }

    private static Optional<GroupedTable> of(Collection<TableOperator> aggregations, Blueprint topology) {
        TableOperator any = aggregations.iterator().next();
        return NotedTable.of(
                        any.topics().orElseThrow().sender(),
                        topology.tables().parentsOf(any).getFirst(),
                        any.rows().orElseThrow(),
                        topology)
                .map(table -> new GroupedTable(table, List.copyOf(aggregations)));
    }
}
