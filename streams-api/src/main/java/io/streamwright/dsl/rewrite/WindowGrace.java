package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.errors.TopologyException;
import java.util.HashSet;
import java.util.Set;

/** Finds the grace period of a windowed table. */
public final class WindowGrace {

    private WindowGrace() {}

    /**
     * Returns the milliseconds from window end to window close, as the maximum over the nearest upstream windowed
     * aggregations.
     *
     * @throws TopologyException if any path to the table has no windowed aggregation; the message shows the path
     */
    public static long of(Plan plan, int table) {
        return of(plan, plan.node(table), "", new HashSet<>());
    }

    private static long of(Plan plan, PlanNode node, String below, Set<Integer> visited) {
        if (node instanceof TableNode aggregation && aggregation.closing().isPresent()) {
            return aggregation.closing().get().delayMs();
        }
        String way = node.name() + below;
        if (node.parents().isEmpty()) {
            throw new TopologyException("Suppressed.untilWindowCloses needs a table of windows, and " + way
                    + " has none: aggregate with windowedBy(...) first, or suppress updates with"
                    + " Suppressed.untilTimeLimit(...)");
        }
        return node.parents().stream()
                .filter(visited::add) // another way has counted the rest
                .mapToLong(parent -> of(plan, plan.node(parent), " -> " + way, visited))
                .max()
                .orElse(0);
    }
}
