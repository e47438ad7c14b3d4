package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowedTable;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Traces the output of a node back to the windowed aggregations of its task. */
public final class WindowLineage {
    private final Plan plan;
    private final Set<Integer> visited = new HashSet<>();
    private final List<WindowedTable> aggregations = new ArrayList<>();
    private final List<String> buffers = new ArrayList<>();
    private boolean hasOtherInput;
    private boolean hasSeveralPaths;

    private WindowLineage(Plan plan) {
        this.plan = plan;
    }

    /**
     * Returns the windowed aggregations and suppressions that feed the node with id {@code node} within its task,
     * including the node itself.
     */
    public static UpstreamWindows of(Plan plan, int node) {
        WindowLineage lineage = new WindowLineage(plan);
        lineage.visit(node);
        return new UpstreamWindows(
                lineage.aggregations, lineage.buffers, lineage.hasOtherInput, lineage.hasSeveralPaths);
    }

    private void visit(int id) {
        if (!visited.add(id)) {
            return;
        }
        PlanNode node = plan.node(id);
        if (node instanceof TableNode table && table.closing().isPresent()) {
            aggregations.add(new WindowedTable(
                    table.keptIn().orElseThrow().storeName(), table.closing().get()));
        } else if (node.readsTopic()) {
            hasOtherInput = true;
        } else {
            if (node instanceof Suppression suppression) {
                buffers.add(suppression.rule().store());
            }
            hasSeveralPaths |= node.parents().size() > 1;
            node.parents().forEach(this::visit);
        }
    }
}
