package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Plan;
import java.util.Set;

/** Applies the rewrite rules to a plan in a fixed order. */
public final class Rewriting {

    private Rewriting() {}

    /**
     * Merges duplicate sources, then applies the enabled optimizations.
     *
     * @throws io.streamwright.errors.TopologyException if sources conflict
     */
    public static Plan rewrite(Plan plan, Set<Optimization> optimizations) {
        Plan result = MergeSources.in(plan);
        if (optimizations.contains(Optimization.REUSE_SOURCE_TOPICS)) {
            result = ReuseSourceTopics.in(result);
        }
        if (optimizations.contains(Optimization.MERGE_REPARTITIONS)) {
            result = MergeRepartitions.in(result);
        }
        if (optimizations.contains(Optimization.SINGLE_STORE_SELF_JOIN)) {
            result = SelfJoins.in(result);
        }
        return result;
    }
}
