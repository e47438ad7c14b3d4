package io.streamwright.dsl.plan;

import java.util.List;

/**
 * A stream operator that consists of one processor.
 *
 * @param stores the names of the stores to connect, in addition to those that its supplier declares
 */
public record StreamStep(int id, String name, List<Integer> parents, Effect effect, StepWork work, List<String> stores)
        implements PlanNode {

    public StreamStep {
        parents = List.copyOf(parents);
        stores = List.copyOf(stores);
    }

    @Override
    public StreamStep withParents(List<Integer> newParents) {
        return new StreamStep(id, name, newParents, effect, work, stores);
    }
}
