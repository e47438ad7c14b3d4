package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.settings.Materialization;
import java.util.List;
import java.util.Optional;

/**
 * The result table of a cogroup, which merges the updates of several processors that aggregate into one store. Always
 * materialized.
 *
 * @param parents the ids of the aggregating nodes, one per input stream
 * @param closing when windows close; empty if not windowed
 */
public record Cogroup(
        int id, String name, List<Integer> parents, Materialization store, Optional<WindowClosing> closing)
        implements TableNode {

    public Cogroup {
        parents = List.copyOf(parents);
    }

    @Override
    public Optional<Materialization> keptIn() {
        return Optional.of(store);
    }
}
