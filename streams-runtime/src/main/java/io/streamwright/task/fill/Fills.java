package io.streamwright.task.fill;

import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopologyNode;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells an instance's tasks which {@link Fill} its deployment has. Thread-safe. */
public final class Fills {
    private final Blueprint topology;

    // Volatile: set by the thread that checks the deployment.
    private volatile FillPlan plan;

    public Fills(Blueprint topology) {
        this.topology = topology;
        this.plan = new FillPlan(topology, Fill.NONE);
    }

    /** Sets the fill, before any task opens. */
    public void follow(Fill fill) {
        plan = new FillPlan(topology, fill);
    }

    public FillPlan plan() {
        return plan;
    }

    /** Returns whether a sub-topology can take part in a fill. Its rows may still be in topics after the fill was removed. */
    public boolean concern(SubTopology part) {
        Set<String> nodes = part.nodes().stream().map(TopologyNode::name).collect(Collectors.toSet());
        return topology.tables().all().stream()
                .filter(table ->
                        table.isDerived() && (table.store().isPresent() || table.kind() == TableOperator.Kind.JOIN))
                .anyMatch(table -> nodes.contains(table.node())
                        || table.topics()
                                .filter(topics -> nodes.contains(topics.sender()))
                                .isPresent());
    }
}
