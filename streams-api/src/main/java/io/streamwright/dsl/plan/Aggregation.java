package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.settings.Materialization;
import java.util.List;
import java.util.Optional;

/** Aggregates a stream or table by key. Always materialized. */
public record Aggregation(
        int id,
        String name,
        List<Integer> parents,
        TableOperation operation,
        Materialization store,
        Optional<Combining> combining)
        implements TableNode {

    public Aggregation {
        parents = List.copyOf(parents);
    }

    @Override
    public Aggregation withParents(List<Integer> newParents) {
        return new Aggregation(id, name, newParents, operation, store, combining);
    }

    /** Returns a copy that reads a combined repartition topic. */
    public Aggregation merging() {
        return new Aggregation(id, name, parents, combining.orElseThrow().merging(), store, combining);
    }

    @Override
    public Optional<Materialization> keptIn() {
        return Optional.of(store);
    }

    @Override
    public Optional<WindowClosing> closing() {
        return operation.closing();
    }
}
