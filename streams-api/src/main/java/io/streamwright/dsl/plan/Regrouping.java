package io.streamwright.dsl.plan;

import io.streamwright.processor.api.ProcessorSupplier;
import java.util.List;

/** The {@code KTable.groupBy} step, which maps row updates to group updates. Requires old values. */
public record Regrouping(int id, String name, List<Integer> parents, ProcessorSupplier<?, ?, ?, ?> supplier)
        implements PlanNode {

    public Regrouping {
        parents = List.copyOf(parents);
    }

    @Override
    public OldValueDemand demand() {
        return OldValueDemand.REQUIRED;
    }
}
