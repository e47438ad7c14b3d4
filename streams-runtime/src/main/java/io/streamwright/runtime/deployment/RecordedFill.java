package io.streamwright.runtime.deployment;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TopologyAgreement;
import io.streamwright.task.fill.Fill;
import io.streamwright.task.fill.FillPlan;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.Blueprint;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A {@link Fill} in the deployment record, and so in savepoints.
 *
 * <p>The progress of its tasks holds only for the topology and offsets with which it began. If those change, which takes a stop
 * of all instances, the next start replaces it by one that starts over.
 *
 * @param topology the mark by which the group admits instances; empty if the fill comes from a savepoint
 * @param inputs the partition counts of the topics whose tasks take part. The entry has them as a store does, so that a restore renames them
 * @param toolOffsets the offsets without metadata when it began. A tool that sets offsets erases a task's progress
 */
record RecordedFill(Fill fill, String topology, Map<String, Integer> inputs, Map<TopicPartition, Long> toolOffsets) {
    /** No store can have this name. */
    static final String NAME = "application fill";

    static Optional<RecordedFill> in(Map<String, StoreRecord> records) {
        return Optional.ofNullable(records.get(NAME))
                .filter(entry -> entry.notes().containsKey("id"))
                .map(entry -> new RecordedFill(
                        new Fill(
                                Long.parseLong(entry.notes().getOrDefault("id", "")),
                                entry.noted("targets"),
                                entry.noted("cleared"),
                                entry.noted("quiet"),
                                offsets(entry.noted("outdated.below"))),
                        entry.isCopy() ? "" : entry.notes().getOrDefault("topology", ""),
                        entry.inputs(),
                        offsets(entry.noted("tool.offsets"))));
    }

    /** Describes a fill that begins now. */
    static RecordedFill of(
            Fill fill, Blueprint topology, TaskLayout layout, Map<TopicPartition, OffsetAndMetadata> committed) {
        var plan = new FillPlan(topology, fill);
        Map<String, Integer> inputs = layout.inputPartitions(plan::involves);
        return new RecordedFill(
                fill, TopologyAgreement.markOf(topology), inputs, toolOffsets(inputs.keySet(), committed));
    }

    private static Map<TopicPartition, Long> toolOffsets(
            Set<String> topics, Map<TopicPartition, OffsetAndMetadata> committed) {
        return Maps.transformValues(
                Maps.filterEntries(
                        committed,
                        one -> topics.contains(one.getKey().topic())
                                && one.getValue().metadata().isEmpty()),
                OffsetAndMetadata::offset);
    }

    /** Returns whether all tasks have done their part. An input that was deleted has none. */
    boolean isFinished(Map<TopicPartition, OffsetAndMetadata> committed, Set<String> existingTopics) {
        return Maps.filterKeys(inputs, existingTopics::contains).entrySet().stream()
                .allMatch(input -> IntStream.range(0, input.getValue()).allMatch(partition -> {
                    OffsetAndMetadata offset = committed.get(new TopicPartition(input.getKey(), partition));
                    return offset != null
                            && FillPlan.isDone(
                                    fill,
                                    CommittedTime.decode(offset.metadata()).saved());
                }));
    }

    /** Returns whether the tasks of a topology can go on from their progress. */
    boolean canContinue(Blueprint starting, Map<TopicPartition, OffsetAndMetadata> committed) {
        return topology.equals(TopologyAgreement.markOf(starting))
                && toolOffsets
                        .entrySet()
                        .containsAll(toolOffsets(inputs.keySet(), committed).entrySet());
    }

    StoreRecord toRecord() {
        return StoreRecord.ofNotes(
                inputs,
                Map.of(
                        "id",
                        Long.toString(fill.id()),
                        "targets",
                        String.join(",", fill.targets()),
                        "cleared",
                        String.join(",", fill.cleared()),
                        "quiet",
                        String.join(",", fill.quiet()),
                        "outdated.below",
                        text(fill.outdatedBelow()),
                        "topology",
                        topology,
                        "tool.offsets",
                        text(toolOffsets)));
    }

    private static String text(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .map(one -> one.getKey().topic() + ":" + one.getKey().partition() + ":" + one.getValue())
                .sorted()
                .collect(Collectors.joining(","));
    }

    private static Map<TopicPartition, Long> offsets(Set<String> items) {
        return items.stream()
                .map(Splitter.on(':')::splitToList)
                .collect(Collectors.toMap(
                        parts -> new TopicPartition(parts.get(0), Integer.parseInt(parts.get(1))),
                        parts -> Long.valueOf(parts.get(2))));
    }
}
