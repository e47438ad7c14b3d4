package io.streamwright.task.time;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.streamwright.assign.TaskSpec;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.Blueprint;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which repartition topics have a watermark, which makes their readers' event time wait for the slowest
 * upstream task, and lists the tasks that write them. Immutable.
 */
final class WatermarkLayout {
    private final Map<Integer, TimeFlow> flows = new HashMap<>();
    private final ListMultimap<String, Writer> writers = ArrayListMultimap.create();
    private final ListMultimap<String, TaskSpec> readers = ArrayListMultimap.create();

    /** The repartition topics with a time-dependent operator downstream, in upstream-first order. */
    private final Set<String> tracked = new LinkedHashSet<>();

    private final Set<String> watermarked = new HashSet<>();
    private final Set<String> ordered = new HashSet<>();
    private final SetMultimap<String, TopicPartition> partitionsByTopic = HashMultimap.create();
    private final SetMultimap<String, TopicPartition> writerInputs = HashMultimap.create();
    private final Set<String> sharedKeys = new HashSet<>();
    private final Set<TopicPartition> partitions;
    private final List<TaskSpec> tasks;
    private final TimeSettings settings;

    WatermarkLayout(Blueprint topology, List<TaskSpec> tasks, String applicationId, TimeSettings settings) {
        this.tasks = tasks;
        this.settings = settings;
        topology.subTopologies().forEach(part -> flows.put(part.id(), new TimeFlow(part, topology, applicationId)));
        for (TaskSpec task : tasks) {
            TimeFlow flow = flow(task.id());
            task.inputs().keySet().forEach(input -> readers.put(input.topic(), task));
            for (String topic : flow.outputTopics()) {
                Set<TopicPartition> inputs = Maps.filterValues(task.inputs(), flow.sourcesOf(topic)::contains)
                        .keySet();
                if (!inputs.isEmpty()) {
                    writers.put(topic, new Writer(task.id(), topic, Set.copyOf(inputs)));
                    writerInputs.putAll(topic, inputs);
                }
            }
        }
        for (TaskSpec task : tasks) {
            if (settings.watermarks() && flow(task.id()).usesTime()) {
                task.inputs().keySet().forEach(input -> track(input.topic()));
            }
        }
        for (TaskSpec task : tasks) {
            if (readsOrWritesTracked(task)) {
                task.inputs().keySet().forEach(input -> partitionsByTopic.put(input.topic(), input));
                TimeFlow flow = flow(task.id());
                flow.timedNodes().forEach(node -> sharedKeys.add(TimeFlow.newestKey(node)));
                flow.userProcessors().forEach(node -> sharedKeys.add(TimeFlow.shiftKey(node)));
            }
        }
        this.partitions = Set.copyOf(partitionsByTopic.values());
    }

    private boolean readsOrWritesTracked(TaskSpec task) {
        return task.inputs().keySet().stream().anyMatch(input -> tracked.contains(input.topic()))
                || !Collections.disjoint(flow(task.id()).outputTopics(), tracked);
    }

    private void track(String topic) {
        if (!writers.containsKey(topic) || tracked.contains(topic)) {
            return;
        }
        writers.get(topic).forEach(writer -> writer.inputs.forEach(input -> track(input.topic())));
        tracked.add(topic);
        if (keepsOrder(topic)) {
            ordered.add(topic);
        }
        if (settings.advancesWhenIdle()
                || !isOrdered(topic)
                || readers.get(topic).stream()
                        .anyMatch(reader -> reader.inputs().size() > 1)) {
            watermarked.add(topic);
        }
    }

    /**
     * Returns whether a repartition topic has its records in the order in which a single upstream task read them from
     * one partition, so that there is no slower writer to wait for.
     */
    boolean isOrdered(String topic) {
        return ordered.contains(topic);
    }

    private boolean keepsOrder(String topic) {
        Writer first = writers.get(topic).get(0);
        return writers.get(topic).size() == 1
                && first.inputs.size() == 1
                && !flow(first.task).usesTime()
                && first.inputs.stream().noneMatch(input -> watermarked.contains(input.topic()));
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

    /**
     * Returns whether a task has an operator that depends on event time, or writes a repartition topic whose event-time
     * progress is needed downstream.
     */
    boolean needsTime(TaskId task) {
        return flow(task).usesTime() || !Collections.disjoint(flow(task).outputTopics(), tracked);
    }

    /**
     * Returns the repartition topics for which the writing tasks commit their event-time progress, upstream topics
     * first. The set does not depend on partition counts.
     */
    Set<String> trackedTopics() {
        return tracked;
    }

    boolean hasWatermark(String topic) {
        return watermarked.contains(topic);
    }

    List<Writer> writers(String topic) {
        return writers.get(topic);
    }

    /** Returns the input partitions of a topic's writers, as far as their records can reach it. */
    Set<TopicPartition> writerInputs(String topic) {
        return writerInputs.get(topic);
    }

    /** Returns the names of the numbers that the tasks of a sub-topology commit for each other. */
    Set<String> sharedKeys() {
        return sharedKeys;
    }

    Set<TopicPartition> partitions(String topic) {
        return partitionsByTopic.get(topic);
    }

    /** Returns the partitions whose committed and end offsets the {@link UpstreamMonitor} must read. */
    Set<TopicPartition> partitions() {
        return partitions;
    }

    /** Returns the partition count of each topic among the {@link #partitions} that is not a repartition topic. */
    Map<String, Integer> sourcePartitionCounts() {
        return partitions.stream()
                .filter(partition -> !writers.containsKey(partition.topic()))
                .collect(Collectors.toMap(TopicPartition::topic, partition -> partition.partition() + 1, Math::max));
    }

    /** A task that writes a repartition topic, with the input partitions whose records can reach that topic. */
    record Writer(TaskId task, String topic, Set<TopicPartition> inputs) {}
}
