package io.streamwright.dsl.plan;

import io.streamwright.processor.api.ProcessorSupplier;
import java.util.List;

/**
 * Joins a stream with a global table.
 *
 * @param keepsUnmatched whether this is a left join, which also accepts null keys
 */
public record GlobalTableJoin(
        int id, String name, List<Integer> parents, boolean keepsUnmatched, ProcessorSupplier<?, ?, ?, ?> work)
        implements PlanNode {

    public GlobalTableJoin {
        parents = List.copyOf(parents);
    }

    @Override
    public GlobalTableJoin withParents(List<Integer> newParents) {
        return new GlobalTableJoin(id, name, newParents, keepsUnmatched, work);
    }
}
