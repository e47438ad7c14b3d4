package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.RowOperation;
import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.settings.Materialization;
import java.util.List;
import java.util.Optional;

/**
 * A row-by-row table operation: {@code filter}, {@code mapValues} or {@code transformValues}.
 *
 * @param operation transforms updates
 * @param rows transforms rows that are looked up through this table
 * @param store the result store; empty if not materialized
 * @param connected the stores to connect, in addition to the result store and those that the supplier declares
 */
public record TableTransform(
        int id,
        String name,
        List<Integer> parents,
        TableOperation operation,
        RowOperation<?, ?, ?> rows,
        Optional<Materialization> store,
        OldValueDemand demand,
        List<String> connected)
        implements TableNode {

    public TableTransform {
        parents = List.copyOf(parents);
        connected = List.copyOf(connected);
    }

    @Override
    public Optional<Materialization> keptIn() {
        return store;
    }
}
