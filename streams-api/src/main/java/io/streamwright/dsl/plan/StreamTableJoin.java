package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.join.GracePeriod;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.kstream.ValueJoinerWithKey;
import java.util.List;
import java.util.Optional;

/**
 * A stream-table join.
 *
 * @param parents the stream side
 * @param table the id of the table; not a parent, because its updates do not trigger the join
 * @param keepsUnmatched whether this is a left join, which also accepts null keys
 * @param grace empty if stream records are joined without buffering
 */
public record StreamTableJoin(
        int id,
        String name,
        List<Integer> parents,
        int table,
        boolean keepsUnmatched,
        ValueJoinerWithKey<?, ?, ?, ?> joiner,
        Optional<Grace> grace)
        implements PlanNode {

    /** The grace period, and the serdes for the stream records buffered during it. */
    public record Grace(GracePeriod period, SerdePair<?, ?> serdes) {}

    public StreamTableJoin {
        parents = List.copyOf(parents);
    }

    @Override
    public StreamTableJoin withParents(List<Integer> newParents) {
        return new StreamTableJoin(id, name, newParents, table, keepsUnmatched, joiner, grace);
    }
}
