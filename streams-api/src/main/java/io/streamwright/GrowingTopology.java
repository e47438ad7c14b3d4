package io.streamwright;

import io.streamwright.dsl.DslBuilder;
import io.streamwright.dsl.rewrite.Optimization;
import io.streamwright.topology.TopologyGraph;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one topology that all builds of a {@link StreamsBuilder} return in Kafka Streams. Under Spring, programs add their own
 * nodes to the result of an early build, and the framework runs that of the last.
 *
 * <p>A later DSL call can change earlier nodes, for example by needing a table's store. So the whole plan is lowered again, and
 * the program's additions are repeated at their places, which decide the numbers of the sub-topologies.
 */
final class GrowingTopology {
    private final DslBuilder dsl;
    private final List<Edit> edits = new ArrayList<>();

    private @Nullable Topology topology;
    private Set<Optimization> optimizations = Set.of();
    private int builtTurns;

    GrowingTopology(DslBuilder dsl) {
        this.dsl = dsl;
    }

    /** Adds the DSL calls since the last build. The first build that has any decides on the optimizations. */
    Topology build(Set<Optimization> wanted, Supplier<Topology> empty) {
        if (topology != null && builtTurns == dsl.turns()) {
            return topology;
        }
        if (builtTurns == 0) {
            optimizations = wanted;
        }
        Topology built = empty.get();
        Deque<Edit> left = new ArrayDeque<>(edits);
        IntConsumer editUpTo = turn -> {
            while (!left.isEmpty() && left.element().turn() <= turn) {
                left.remove().change().accept(built.graph());
            }
        };
        dsl.topology(optimizations, built, editUpTo);
        editUpTo.accept(Integer.MAX_VALUE);
        builtTurns = dsl.turns();
        if (topology == null) {
            topology = built;
            built.reportEditsTo(change -> edits.add(new Edit(builtTurns, change)));
        }
        topology.replaceGraph(built.graph(), optimizations);
        return topology;
    }

    /** An addition to the topology, which precedes the plan's nodes from the given turn on. */
    private record Edit(int turn, Consumer<TopologyGraph> change) {}
}
