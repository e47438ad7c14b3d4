package io.streamwright.task.time;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskSpec;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.Blueprint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Decides which repartition topics have a watermark, and which tasks write them. Immutable. */
final class WatermarkLayout {
    private final Map<Integer, TimeFlow> flows = new HashMap<>();
    private final ListMultimap<String, Writer> writers = ArrayListMultimap.create();
    private final ListMultimap<String, TaskSpec> readers = ArrayListMultimap.create();
    private final Map<String, Topic> topics = new LinkedHashMap<>();
    private final Set<String> sharedKeys = new HashSet<>();
    private final Set<TopicPartition> partitions = new HashSet<>();
    private final List<TaskSpec> tasks;
    private final TimeSettings settings;

    WatermarkLayout(Blueprint topology, List<TaskSpec> tasks, String applicationId, TimeSettings settings) {
        this.tasks = tasks;
        this.settings = settings;
        topology.subTopologies().forEach(part -> flows.put(part.id(), TimeFlow.of(part, topology, applicationId)));
        for (TaskSpec task : tasks) {
            TimeFlow flow = flow(task.id());
            task.inputs().keySet().forEach(input -> readers.put(input.topic(), task));
            for (String topic : flow.sinks().keySet()) {
                Set<TopicPartition> inputs = Maps.filterValues(task.inputs(), flow.sourcesOf(topic)::contains)
                        .keySet();
                if (!inputs.isEmpty()) {
                    writers.put(topic, new Writer(task.id(), topic, Set.copyOf(inputs)));
                }
            }
        }
        tasks.stream()
                .filter(task -> settings.watermarks() && flow(task.id()).usesTime())
                .forEach(task -> task.inputs().keySet().forEach(input -> add(input.topic())));
        for (TaskSpec task : tasks) {
            Set<TopicPartition> inputs = task.inputs().keySet();
            if (!outputs(task.id()).isEmpty() || inputs.stream().anyMatch(input -> topics.containsKey(input.topic()))) {
                partitions.addAll(inputs);
                flow(task.id()).storeUsers().keySet().forEach(node -> sharedKeys.add(TimeFlow.newestKey(node)));
                flow(task.id()).userProcessors().forEach(node -> sharedKeys.add(TimeFlow.shiftKey(node)));
            }
        }
    }

    private void add(String topic) {
        if (!writers.containsKey(topic) || topics.containsKey(topic)) {
            return;
        }
        List<Writer> all = List.copyOf(writers.get(topic));
        Set<TopicPartition> inputs =
                all.stream().flatMap(writer -> writer.inputs.stream()).collect(toSet());
        inputs.forEach(input -> add(input.topic()));
        boolean isOrdered = all.size() == 1
                && inputs.size() == 1
                && !flow(all.get(0).task).usesTime()
                && inputs.stream().noneMatch(input -> hasWatermark(input.topic()));
        boolean isMerged =
                readers.get(topic).stream().anyMatch(reader -> reader.inputs().size() > 1);
        Set<TopicPartition> own = readers.get(topic).stream()
                .flatMap(reader -> reader.inputs().keySet().stream())
                .filter(input -> input.topic().equals(topic))
                .collect(toSet());
        topics.put(
                topic, new Topic(own, all, inputs, isOrdered, settings.advancesWhenIdle() || !isOrdered || isMerged));
    }

    @SuppressWarnings("ReferenceEquality") // a layout's list is replaced as a whole, and comparing it would be slow
    boolean isFor(List<TaskSpec> current) {
        return tasks == current;
    }

    TimeSettings settings() {
        return settings;
    }

    /** Decodes the offset metadata of any task. */
    CommittedTime decode(String metadata) {
        CommittedTime time = CommittedTime.decode(metadata);
        flows.values().forEach(flow -> flow.table().unpack(time.saved()));
        return time;
    }

    TimeFlow flow(TaskId task) {
        return Objects.requireNonNull(flows.get(task.subtopology()));
    }

    /** Returns the repartition topics on whose time a node depends, upstream first, whatever the partition counts. */
    Map<String, Topic> topics() {
        return topics;
    }

    /** Returns those of the {@link #topics} that a task writes. */
    Set<String> outputs(TaskId task) {
        return Sets.intersection(flow(task).sinks().keySet(), topics.keySet());
    }

    boolean hasWatermark(String topic) {
        Topic found = topics.get(topic);
        return found != null && found.hasWatermark;
    }

    /** Returns the names of the numbers that the tasks of a sub-topology commit for each other. */
    Set<String> sharedKeys() {
        return sharedKeys;
    }

    /** Returns the partitions that each reading must cover. */
    Set<TopicPartition> partitions() {
        return partitions;
    }

    /** Returns the partition count of each topic among the {@link #partitions} that is not a repartition topic. */
    Map<String, Integer> sourcePartitionCounts() {
        return partitions.stream()
                .filter(partition -> !writers.containsKey(partition.topic()))
                .collect(Collectors.toMap(TopicPartition::topic, partition -> partition.partition() + 1, Math::max));
    }

    /**
     * A repartition topic.
     *
     * @param inputs those of all its writers
     * @param isOrdered whether it keeps the order of one source partition, so that there is no slower writer to wait for
     */
    record Topic(
            Set<TopicPartition> partitions,
            List<Writer> writers,
            Set<TopicPartition> inputs,
            boolean isOrdered,
            boolean hasWatermark) {}

    /** A task that writes a repartition topic, with the input partitions whose records can reach that topic. */
    record Writer(TaskId task, String topic, Set<TopicPartition> inputs) {}
}
