package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.topology.CallSite;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Applies the rewrite rules to a plan in a fixed order. */
public final class Rewriting {

    private Rewriting() {}

    /**
     * Merges duplicate sources, then applies the enabled optimizations.
     *
     * @throws io.streamwright.errors.TopologyException if sources conflict
     */
    public static Plan rewrite(Plan plan, Set<Optimization> optimizations) {
        return rewrite(plan, optimizations, node -> Optional.empty());
    }

    /**
     * Returns the logical plan with duplicate sources merged and the enabled optimizations applied.
     *
     * @param callSites finds the location in user code that created a node, for errors about conflicting sources
     */
    public static Plan rewrite(
            Plan plan, Set<Optimization> optimizations, Function<PlanNode, Optional<CallSite>> callSites) {
        Plan result = MergeSources.in(plan, callSites);
        if (optimizations.contains(Optimization.REUSE_SOURCE_TOPICS)) {
            result = ReuseSourceTopics.in(result);
        }
        if (optimizations.contains(Optimization.MERGE_REPARTITIONS)) {
            result = MergeRepartitions.in(result);
        }
        if (optimizations.contains(Optimization.SINGLE_STORE_SELF_JOIN)) {
            result = SelfJoins.in(result);
        }
        return CombineAggregations.in(result, optimizations.contains(Optimization.COMBINE_COUNTS));
    }
}
