package io.streamwright.assign;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.streamwright.log.TopicSpec;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SubTopology;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * The tasks and internal topics that a topology needs.
 *
 * @param internalTopics the repartition and changelog topics, some of which may already exist
 * @param tasks all tasks, ordered by sub-topology and partition
 * @param globalInputs the store name for each partition of the global topics
 * @param sizedBy for each repartition topic and joined source, the source topics and explicitly sized topics whose highest
 *     partition count it has
 */
public record TaskLayout(
        List<TopicSpec> internalTopics,
        List<TaskSpec> tasks,
        Map<TopicPartition, String> globalInputs,
        Map<String, Set<String>> sizedBy) {
    public TaskLayout {
        internalTopics = List.copyOf(internalTopics);
        tasks = List.copyOf(tasks);
        sizedBy = Map.copyOf(sizedBy);
        globalInputs = Collections.unmodifiableMap(new LinkedHashMap<>(globalInputs));
    }

    /**
     * Returns this layout without deleted topics, in the tasks that can do without them. Each processor with stores keeps an input
     * before it, since it may be one side of a join, or restore a table from it. Any task keeps its last inputs.
     */
    public TaskLayout withoutInputs(Set<String> deleted) {
        return new TaskLayout(
                internalTopics,
                tasks.stream().map(task -> without(task, deleted)).toList(),
                globalInputs,
                sizedBy);
    }

    private static TaskSpec without(TaskSpec task, Set<String> deleted) {
        Map<TopicPartition, String> rest = Maps.filterKeys(task.inputs(), input -> !deleted.contains(input.topic()));
        boolean isEnough = !rest.isEmpty()
                && statefulNodesBehind(rest.values(), task)
                        .equals(statefulNodesBehind(task.inputs().values(), task));
        return isEnough ? new TaskSpec(task.id(), task.subTopology(), rest) : task;
    }

    private static Set<String> statefulNodesBehind(Collection<String> sources, TaskSpec task) {
        Set<String> reached = new HashSet<>(sources);
        Set<String> stateful = new HashSet<>();
        for (ProcessorNode node : Iterables.filter(task.subTopology().nodes(), ProcessorNode.class)) {
            if (!Collections.disjoint(reached, node.parents())) {
                reached.add(node.name());
                if (!node.stores().isEmpty()) {
                    stateful.add(node.name());
                }
            }
        }
        return stateful;
    }

    /** Returns the partition count of each topic that the selected sub-topologies read. */
    public Map<String, Integer> inputPartitions(Predicate<SubTopology> selected) {
        Map<String, Integer> counts = new TreeMap<>();
        tasks.stream()
                .filter(task -> selected.test(task.subTopology()))
                .flatMap(task -> task.inputs().keySet().stream())
                .forEach(input -> counts.merge(input.topic(), input.partition() + 1, Math::max));
        return counts;
    }
}
