package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Aggregation;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Repartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets aggregations begin before their repartition topics. It runs last, so that other names do not depend on it.
 *
 * <p>A topic with other readers must carry every record anyway. A store with versions or a time to live depends on the
 * timestamp of each record.
 */
final class CombineAggregations {
    private CombineAggregations() {}

    static Plan in(Plan plan, boolean combinesCounts) {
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
                    && plan.node(node.parents().get(0)) instanceof Repartition repartition
                    && repartition.payload() == Repartition.Payload.STREAM
                    && plan.childrenOf(repartition.id()).equals(List.of(node))) {
                nodes.put(repartition.id(), repartition.combined());
                nodes.put(node.id(), aggregation.merging());
            }
        }
        return Plan.of(nodes.values());
    }
}
