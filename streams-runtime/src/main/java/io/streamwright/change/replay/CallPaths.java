package io.streamwright.change.replay;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.DelaysRecords.Cause;
import io.streamwright.topology.FansOut;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.TopologyNode;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides where the replay of a record starts that has failed in or behind a call. The work before the call has committed by then.
 *
 * <p><b>Rule: it starts at the input only if that can have led to nothing but this call.</b> A fix of the steps between them then takes effect.
 * Otherwise it continues from the call, with the record that the call had got.
 *
 * <p>Thread-safe.
 */
final class CallPaths {
    private final Blueprint topology;
    private final Flow flow;
    private final Map<String, TopologyNode> nodes;
    private final Multiset<String> children = HashMultiset.create();
    private final Map<String, Boolean> isOnlyEnd = new ConcurrentHashMap<>();

    CallPaths(Blueprint topology) {
        this.topology = topology;
        this.nodes = Maps.uniqueIndex(
                topology.subTopologies().stream()
                        .flatMap(part -> part.nodes().stream())
                        .toList(),
                TopologyNode::name);
        this.flow = new Flow(Maps.transformValues(nodes, TopologyNode::parents));
        nodes.values().forEach(node -> children.addAll(node.parents()));
    }

    boolean startsAtInput(String call) {
        return isOnlyEnd.computeIfAbsent(
                call,
                _ -> flow.to(Set.of(call)).stream()
                        .allMatch(name -> name.equals(call) || (children.count(name) == 1 && onlyPassesOn(name))));
    }

    /** Returns whether a call is one of some nodes, or behind one in its task. */
    boolean isBehind(Set<String> gates, String call) {
        return flow.to(Set.of(call)).stream().anyMatch(gates::contains);
    }

    /** Returns whether a node leads to a call, and each step between them passes a record on once and with its derivation. */
    boolean leadsStraight(String start, String call) {
        Set<String> way = Sets.intersection(flow.from(start), flow.to(Set.of(call)));
        return way.contains(call)
                && Sets.difference(way, Set.of(start)).stream()
                        .allMatch(name -> onlyPassesOn(name) && !waitsFor(Cause.TIMER, name));
    }

    /** Returns whether no task makes calls. A call that one task has lost may have moved behind a repartition. */
    boolean hasNone() {
        return nodes.keySet().stream().noneMatch(name -> waitsFor(Cause.CALL, name));
    }

    private boolean waitsFor(Cause cause, String name) {
        return nodes.get(name) instanceof ProcessorNode processor
                && processor.work().delay().equals(Optional.of(cause));
    }

    /** A call that is made again keeps its idempotency key, and a join with a table has only that table's stores. */
    private boolean onlyPassesOn(String name) {
        if (!(Objects.requireNonNull(nodes.get(name)) instanceof ProcessorNode processor)) {
            return true;
        }
        if (!processor.work().isBuiltIn() || topology.tables().ofNode(name) != null) {
            return false;
        }
        if (processor.work().delay().isPresent()) { // its store has the record only while that waits
            return true;
        }
        return !(processor.work().unwrapped().get() instanceof FansOut)
                && processor.stores().stream()
                        .allMatch(store -> topology.tables().ofStore(store).isPresent());
    }
}
