package io.streamwright.runtime.status;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.streamwright.assign.TaskSpec;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the inputs whose records advance an operator's time. Those of a joined table do not, and nobody can write to a
 * repartition topic, so the search follows the records upstream to the application's own inputs.
 */
final class TimeSources {
    private TimeSources() {}

    /** Returns the task's own partitions, and the topics that reach it through a repartition. */
    static Set<String> of(Blueprint topology, TaskSpec task, TopologyNode operator) {
        Set<String> found = new TreeSet<>();
        for (SourceNode source : Iterables.filter(topology.upstreamOf(operator), SourceNode.class)) {
            if (source.topics().stream().anyMatch(TopicRef::internal)) {
                continue;
            }
            if (task.subTopology().sources().contains(source)) {
                Maps.filterValues(task.inputs(), source.name()::equals)
                        .keySet()
                        .forEach(input -> found.add(input.toString()));
            } else {
                source.topics().forEach(topic -> found.add(topic.name()));
                source.pattern().ifPresent(pattern -> found.add(pattern.pattern()));
            }
        }
        return found;
    }
}
