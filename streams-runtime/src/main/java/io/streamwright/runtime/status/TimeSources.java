package io.streamwright.runtime.status;

import io.streamwright.assign.TaskSpec;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the inputs whose records advance an operator's time. Those of a joined table do not, and nobody can write to a
 * repartition topic, so the search follows the records upstream to the application's own inputs.
 */
final class TimeSources {
    private final Blueprint topology;
    private final TaskSpec task;
    private final Set<String> visited = new HashSet<>();
    private final Set<String> found = new TreeSet<>();

    private TimeSources(Blueprint topology, TaskSpec task) {
        this.topology = topology;
        this.task = task;
    }

    /** Returns the task's own partitions, and the topics that reach it through a repartition. */
    static Set<String> of(Blueprint topology, TaskSpec task, TopologyNode operator) {
        var search = new TimeSources(topology, task);
        search.visit(task.subTopology(), operator);
        return search.found;
    }

    private void visit(SubTopology part, TopologyNode node) {
        if (!visited.add(node.name())) {
            return;
        }
        if (node instanceof SourceNode source) {
            visitSource(part, source);
        }
        part.nodes().stream()
                .filter(other -> node.parents().contains(other.name()))
                .forEach(parent -> visit(part, parent));
    }

    private void visitSource(SubTopology part, SourceNode source) {
        if (source.topics().stream().anyMatch(TopicRef::internal)) {
            source.topics().forEach(this::visitWriters);
        } else if (part.id() == task.subTopology().id()) {
            task.inputs().forEach((partition, reader) -> {
                if (reader.equals(source.name())) {
                    found.add(partition.toString());
                }
            });
        } else {
            source.topics().forEach(topic -> found.add(topic.name()));
            source.pattern().ifPresent(pattern -> found.add(pattern.pattern()));
        }
    }

    private void visitWriters(TopicRef topic) {
        for (SubTopology part : topology.subTopologies()) {
            for (TopologyNode node : part.nodes()) {
                if (node instanceof SinkNode sink
                        && sink.target() instanceof SinkNode.FixedTopic fixed
                        && fixed.topic().equals(topic)) {
                    visit(part, sink);
                }
            }
        }
    }
}
