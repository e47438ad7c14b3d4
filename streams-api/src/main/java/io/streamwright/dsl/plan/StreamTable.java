package io.streamwright.dsl.plan;

import io.streamwright.dsl.settings.Materialization;
import java.util.List;
import java.util.Optional;

/**
 * Converts a stream to a table.
 *
 * @param store used only if it is named, has a time to live or is needed downstream
 */
public record StreamTable(int id, String name, List<Integer> parents, Materialization store) implements TableNode {

    public StreamTable {
        parents = List.copyOf(parents);
    }

    @Override
    public StreamTable withParents(List<Integer> newParents) {
        return new StreamTable(id, name, newParents, store);
    }

    @Override
    public Optional<Materialization> keepableIn() {
        return Optional.of(store);
    }
}
