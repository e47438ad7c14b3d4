package io.streamwright.assign;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.TaskInfo;
import io.streamwright.processor.assignment.TaskTopicPartition;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Builds the {@link TaskInfo}s passed to assignors. */
public final class TaskInfos {
    private TaskInfos() {}

    /**
     * Returns the stores, source partitions and changelog partitions of each given task, as input for a task assignor.
     *
     * @param blueprint the application's topology
     * @param racks returns the racks of a partition's replicas, if known
     */
    public static Map<TaskId, TaskInfo> of(
            Blueprint blueprint,
            String applicationId,
            Collection<TaskSpec> tasks,
            Function<TopicPartition, Optional<Set<String>>> racks) {
        Map<TaskId, TaskInfo> infos = new TreeMap<>();
        for (TaskSpec task : tasks) {
            Set<TopicPartition> changelogs = changelogs(blueprint, applicationId, task);
            Set<TopicPartition> all = new LinkedHashSet<>(task.inputs().keySet());
            all.addAll(changelogs);
            Set<TaskTopicPartition> partitions = new LinkedHashSet<>();
            for (TopicPartition partition : all) {
                partitions.add(new Partition(
                        partition,
                        task.inputs().containsKey(partition),
                        changelogs.contains(partition),
                        racks.apply(partition).map(Set::copyOf)));
            }
            infos.put(task.id(), new Info(task.id(), task.subTopology().stores(), partitions));
        }
        return infos;
    }

    /**
     * Returns the changelog partitions of a task's stores. A source topic that serves as a changelog is included only
     * if the task reads it, because it may have fewer partitions than there are tasks.
     */
    private static Set<TopicPartition> changelogs(Blueprint blueprint, String applicationId, TaskSpec task) {
        Set<TopicPartition> changelogs = new LinkedHashSet<>();
        for (String name : task.subTopology().stores()) {
            StoreNode store = requireNonNull(blueprint.stores().get(name));
            store.changelog()
                    .map(topic -> new TopicPartition(
                            topic.resolve(applicationId), task.id().partition()))
                    .filter(partition ->
                            store.sourceAsChangelog().isEmpty() || task.inputs().containsKey(partition))
                    .ifPresent(changelogs::add);
        }
        return changelogs;
    }

    private record Info(TaskId id, Set<String> stateStoreNames, Set<TaskTopicPartition> topicPartitions)
            implements TaskInfo {
        private Info {
            stateStoreNames = Set.copyOf(stateStoreNames);
            topicPartitions = Set.copyOf(topicPartitions);
        }

        @Override
        public boolean isStateful() {
            return !stateStoreNames.isEmpty();
        }
    }

    private record Partition(
            TopicPartition topicPartition, boolean isSource, boolean isChangelog, Optional<Set<String>> rackIds)
            implements TaskTopicPartition {}
}
