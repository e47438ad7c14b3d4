package io.streamwright.control;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * A {@link Fill} in the deployment record, and so in savepoints.
 *
 * <p>The progress of its tasks holds only for the topology and offsets with which it began. If those change, which takes a stop
 * of all instances, the next start replaces it by one that starts over.
 *
 * @param topology the mark by which the group admits instances; empty after a restore or a partial reset
 * @param inputs the partition counts of the topics whose tasks take part. The entry has them as a store does, so that a restore renames them
 * @param toolOffsets the offsets without metadata when it began. A tool that sets offsets erases a task's progress
 * @param earlier the targets of earlier fills, whose rows may still be in topics
 * @param racing the {@linkplain Fill#quiet quiet} targets of this fill and earlier ones whose rows pass topics, where a deletion can overtake them
 */
public record RecordedFill(
        Fill fill,
        String topology,
        Map<String, Integer> inputs,
        Map<TopicPartition, Long> toolOffsets,
        Set<String> earlier,
        Set<String> racing) {
    /** No store can have this name. */
    static final String NAME = "application fill";

    /** Describes a fill that follows no other. */
    public RecordedFill(
            Fill fill, String topology, Map<String, Integer> inputs, Map<TopicPartition, Long> toolOffsets) {
        this(fill, topology, inputs, toolOffsets, Set.of(), Set.of());
    }

    public static Optional<RecordedFill> in(Map<String, StoreRecord> records) {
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
                        offsets(entry.noted("tool.offsets")),
                        entry.noted("earlier"),
                        entry.noted("racing")));
    }

    public RecordedFill inTransit(Set<String> earlierTargets, Set<String> racingTargets) {
        return new RecordedFill(
                fill,
                topology,
                inputs,
                toolOffsets,
                ImmutableSortedSet.copyOf(earlierTargets),
                ImmutableSortedSet.copyOf(racingTargets));
    }

    /** Returns a copy that no topology can continue, so that it starts over unless it has ended. */
    public RecordedFill withoutProgress() {
        return new RecordedFill(fill, "", inputs, toolOffsets, earlier, racing);
    }

    /** Returns the targets that may still lack rows. */
    public Set<String> incomplete() {
        return Sets.union(fill.targets(), earlier);
    }

    /** Returns the targets that may still lack rows which their outputs have. */
    public Set<String> quiet() {
        return Sets.union(fill.quiet(), racing);
    }

    StoreRecord toRecord() {
        StoreRecord entry = StoreRecord.ofNotes(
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
        StoreRecord withEarlier = earlier.isEmpty() ? entry : entry.noting("earlier", earlier);
        return racing.isEmpty() ? withEarlier : withEarlier.noting("racing", racing);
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
