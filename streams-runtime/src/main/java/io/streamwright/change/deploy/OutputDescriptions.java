package io.streamwright.change.deploy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.control.TableOutput;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Describes the outputs of a topology so that a later start can tell whether they get other rows. No generated name is part of that. */
final class OutputDescriptions {
    private final Blueprint topology;
    private final GraphAnalysis graph;
    private final Flow flow;

    OutputDescriptions(Blueprint topology, GraphAnalysis graph) {
        this.topology = topology;
        this.graph = graph;
        this.flow = new Flow(topology);
    }

    TableOutput of(OutputPath path) {
        SinkNode sink = (SinkNode) Iterables.getOnlyElement(topology.nodes(Set.of(path.sink())));
        List<String> ofStream = stepsBehindStream(path, sink);
        List<String> steps = new ArrayList<>(ofStream);
        steps.addAll(graph.methodsOfDerived(
                path.tables().stream().filter(table -> table.store().isEmpty())));
        List<String> operators = new ArrayList<>(ofStream);
        for (TableOperator stream : path.streams()) {
            operators.add(graph.derivationOf(stream).kinds());
            operators.addAll(graph.methodsOfDerived(topology.tables().before(stream).stream()));
        }
        Collections.sort(operators);
        return new TableOutput(
                path.stores(),
                path.buffers(),
                steps,
                GraphAnalysis.hash(operators.toString()),
                path.isOfDatabase() ? "" : graph.node(sink.name()).keySerde(),
                path.obstacle(),
                /* isWritten= */ true,
                /* isOutdated= */ false);
    }

    private List<String> stepsBehindStream(OutputPath path, SinkNode sink) {
        Set<String> between = new HashSet<>();
        path.streams()
                .forEach(stream -> between.addAll(Sets.difference(flow.from(stream.node()), Set.of(stream.node()))));
        between.retainAll(flow.to(Set.of(sink.name())));
        List<String> steps = new ArrayList<>(graph.methodsOf(topology.nodes(between).stream()
                .filter(ProcessorNode.class::isInstance)
                .map(TopologyNode::name)));
        if (sink.partitioner() != null && !path.isOfDatabase()) {
            steps.add("partitioner");
        }
        return steps;
    }

    static boolean hasOtherOperators(TableOutput former, TableOutput now) {
        return former.stores().equals(now.stores())
                ? !former.steps().equals(now.steps())
                : !former.operators().equals(now.operators());
    }
}
