package io.streamwright.control;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * A {@link Fill} in the deployment record, and so in savepoints.
 *
 * <p>The progress of its tasks holds only for the topology and offsets with which it began. If those change, which takes a stop
 * of all instances, the next start replaces it by one that starts over.
 *
 * @param topology the mark by which the group admits instances; empty after a restore or a partial reset
 * @param inputs the partition counts of the topics whose tasks take part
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

    /** Describes a fill that follows no other. */
    public RecordedFill(
            Fill fill, String topology, Map<String, Integer> inputs, Map<TopicPartition, Long> toolOffsets) {
        this(fill, topology, inputs, toolOffsets, Set.of(), Set.of());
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

    /** Returns the fill of a copy of the state, which has no progress. */
    RecordedFill copied(UnaryOperator<String> newName) {
        return new RecordedFill(fill, "", StateDescription.withNewNames(inputs, newName), toolOffsets, earlier, racing);
    }

    /** Returns the targets that may still lack rows. */
    public Set<String> incomplete() {
        return Sets.union(fill.targets(), earlier);
    }

    /** Returns the targets that may still lack rows which their outputs have. */
    public Set<String> quiet() {
        return Sets.union(fill.quiet(), racing);
    }
}
