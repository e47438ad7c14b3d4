package io.streamwright.task.graph;

import com.google.common.collect.Maps;
import io.streamwright.topology.DelaysRecords;
import io.streamwright.topology.DelaysRecords.Cause;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Identifies a task's calls across deployments, so that a dead letter finds its call again.
 *
 * <p><b>Rule: a call is known by the name that its user has given it, or else by its place among the task's unnamed calls.</b> A generated name
 * would change with each operator that is added before it.
 *
 * <p>Immutable.
 */
public final class CallNames {
    private final List<String> unnamed;
    private final Map<String, String> routes = new HashMap<>();

    CallNames(SubTopology topology) {
        List<String> calls = topology.nodes().stream()
                .filter(node -> node instanceof ProcessorNode processor
                        && processor.work().delay().equals(Optional.of(Cause.CALL)))
                .map(TopologyNode::name)
                .toList();
        unnamed = topology.nodes().stream()
                .filter(node -> node instanceof ProcessorNode processor
                        && processor.work().unwrapped() instanceof DelaysRecords call
                        && call.isUnnamedCall())
                .map(TopologyNode::name)
                .toList();
        var flow = new Flow(
                Maps.transformValues(Maps.uniqueIndex(topology.nodes(), TopologyNode::name), TopologyNode::parents));
        for (String call : calls) {
            routes.put(
                    call,
                    calls.stream()
                            .filter(flow.to(Set.of(call))::contains)
                            .map(name -> placeOf(name)
                                    .map(place -> place + " of " + unnamed.size())
                                    .orElse(name))
                            .collect(Collectors.joining(", ")));
        }
    }

    /** Returns what stands for the name of an unnamed call. */
    Optional<String> placeOf(String call) {
        return unnamed.contains(call) ? Optional.of("unnamed call " + (unnamed.indexOf(call) + 1)) : Optional.empty();
    }

    /** Lists the calls that lead to one, and then that one. Their idempotency keys depend on all of them. The text is stored. */
    public String routeTo(String call) {
        return Objects.requireNonNull(routes.get(call), call);
    }

    /** Returns the call at the end of a route, if the task still has those calls in that order. */
    public Optional<String> endOf(String route) {
        return Maps.filterValues(routes, route::equals).keySet().stream().findAny();
    }
}
