package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.GlobalTableJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.StreamJoin;
import io.streamwright.dsl.plan.StreamTableJoin;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the repartition steps that must forward null keys because a left or outer join is downstream (KIP-962). */
public final class NullKeys {
    private final Set<Integer> leadingToJoins;

    private NullKeys(Set<Integer> leadingToJoins) {
        this.leadingToJoins = Set.copyOf(leadingToJoins);
    }

    public static NullKeys in(Plan plan) {
        Set<Integer> found = new HashSet<>();
        List<PlanNode> nodes = plan.inTurn();
        for (int index = nodes.size() - 1; index >= 0; index--) {
            PlanNode node = nodes.get(index);
            if (found.contains(node.id()) || keepsUnmatched(node)) {
                found.addAll(node.parents());
            }
        }
        return new NullKeys(found);
    }

    private static boolean keepsUnmatched(PlanNode node) {
        return switch (node) {
            case StreamTableJoin join -> join.keepsUnmatched();
            case StreamJoin join -> join.keepsUnmatched();
            case GlobalTableJoin join -> join.keepsUnmatched();
            default -> false;
        };
    }

    /** Returns whether records with a null key are written to the repartition topic instead of being dropped. */
    public boolean passThrough(Repartition step) {
        return step.payload() == Repartition.Payload.STREAM_WITH_NULL_KEYS || leadingToJoins.contains(step.id());
    }
}
