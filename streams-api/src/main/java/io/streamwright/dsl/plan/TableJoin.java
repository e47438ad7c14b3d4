package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.join.JoinType;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.kstream.ValueJoiner;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A primary-key table-table join. Both sides may be the same table.
 *
 * @param store the result store; empty unless the user passed a {@code Materialized}
 */
public record TableJoin(
        int id,
        Names names,
        int left,
        int right,
        JoinType type,
        ValueJoiner<?, ?, ?> joiner,
        Optional<Materialization> store)
        implements TableNode {

    /** The names of the two join processors and of the node that merges their results. */
    public record Names(String left, String right, String merge) {}

    @Override
    public String name() {
        return names.merge();
    }

    @Override
    public List<Integer> parents() {
        return Stream.of(left, right).distinct().toList();
    }

    @Override
    public Optional<Materialization> keptIn() {
        return store;
    }
}
