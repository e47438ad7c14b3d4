package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Aggregation;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.StreamJoin;
import io.streamwright.dsl.plan.TableSource;
import io.streamwright.topology.CallSite;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Applies the rewrite rules to a plan in a fixed order. */
public final class Rewriting {

    private Rewriting() {}

    /**
     * Returns the logical plan with duplicate sources merged and the enabled optimizations applied.
     *
     * @param callSites finds the location in user code that created a node, for errors about conflicting sources
     * @throws io.streamwright.errors.TopologyException if sources conflict
     */
    public static Plan rewrite(
            Plan plan, Set<Optimization> optimizations, Function<PlanNode, Optional<CallSite>> callSites) {
        Plan result = MergeSources.in(plan, callSites);
        if (optimizations.contains(Optimization.REUSE_SOURCE_TOPICS)) {
            result = reuseSourceTopics(result);
        }
        if (optimizations.contains(Optimization.MERGE_REPARTITIONS)) {
            result = MergeRepartitions.in(result);
        }
        if (optimizations.contains(Optimization.SINGLE_STORE_SELF_JOIN)) {
            result = shareStoresOfSelfJoins(result);
        }
        return combineAggregations(result, optimizations.contains(Optimization.COMBINE_COUNTS));
    }

    /**
     * Uses the source topics of tables as their changelogs. Tables with a time to live are excluded, because the source
     * topic has no tombstones for expired rows.
     */
    private static Plan reuseSourceTopics(Plan plan) {
        return Plan.of(plan.nodes().stream()
                .map(node -> node instanceof TableSource source
                                && source.store().timeToLiveMs().isEmpty()
                        ? source.withTopicAsChangelog()
                        : node)
                .toList());
    }

    /**
     * Makes a stream self-join use a single store (KIP-862).
     *
     * <p>Applies only to inner joins. Left and outer joins need separate sides, because records with a null key and records
     * that do not match themselves produce unmatched results.
     */
    private static Plan shareStoresOfSelfJoins(Plan plan) {
        List<PlanNode> result = new ArrayList<>(plan.nodes());
        for (PlanNode node : plan.nodes()) {
            if (node instanceof StreamJoin join && isOfOneStream(plan, join)) {
                result.remove(plan.node(join.right()));
                result.set(result.indexOf(join), join.withOneStore());
            }
        }
        return Plan.of(result);
    }

    private static boolean isOfOneStream(Plan plan, StreamJoin join) {
        return !join.keepsUnmatched()
                && plan.node(join.left())
                        .parents()
                        .equals(plan.node(join.right()).parents());
    }

    /**
     * Lets aggregations begin before their repartition topics. It runs last, so that other names do not depend on it.
     *
     * <p>A topic with other readers must carry every record anyway. A store with versions or a time to live depends on the
     * timestamp of each record.
     */
    private static Plan combineAggregations(Plan plan, boolean combinesCounts) {
        Map<Integer, PlanNode> nodes = new LinkedHashMap<>();
        plan.nodes().forEach(node -> nodes.put(node.id(), node));
        for (PlanNode node : plan.nodes()) {
            if (node instanceof Aggregation aggregation
                    && aggregation
                            .combining()
                            .filter(combining ->
                                    combinesCounts || combining.combiner().isDeclared())
                            .isPresent()
                    && aggregation.store().historyRetentionMs().isEmpty()
                    && aggregation.store().timeToLiveMs().isEmpty()
                    && plan.node(node.parents().getFirst()) instanceof Repartition repartition
                    && repartition.payload() == Repartition.Payload.STREAM
                    && plan.childrenOf(repartition.id()).equals(List.of(node))) {
                nodes.put(repartition.id(), repartition.combined());
                nodes.put(node.id(), aggregation.merging());
            }
        }
        return Plan.of(nodes.values());
    }
}
