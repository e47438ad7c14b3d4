package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.suppress.SuppressTable;
import io.streamwright.state.StoreBuilder;
import java.util.List;
import java.util.function.Supplier;

/**
 * Suppresses a table's updates. The result table does not reflect updates that are still buffered.
 *
 * @param buffer creates a builder for the suppression buffer
 */
public record Suppression(
        int id, List<Integer> parents, SuppressTable.Rule rule, Supplier<? extends StoreBuilder<?>> buffer)
        implements TableNode {

    public Suppression {
        parents = List.copyOf(parents);
    }

    @Override
    public String name() {
        return rule.node();
    }

    /**
     * Requires the parent table to send old values, from which the suppression learns a key's last emitted value when
     * it buffers an update.
     */
    @Override
    public OldValueDemand demand() {
        return OldValueDemand.REQUIRED;
    }
}
