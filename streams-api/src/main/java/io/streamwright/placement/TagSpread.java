package io.streamwright.placement;

import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsState;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignmentUtils.MoveStandbyTaskPredicate;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tracks the client tag values of one task's hosts, to spread its replicas across them (KIP-708).
 *
 * <p>A tag is ignored once the task has at least as many hosts as the tag has distinct values. Not thread-safe.
 */
final class TagSpread {
    private final Map<ProcessId, KafkaStreamsState> processes;
    private final Set<String> tags;
    private final Map<String, Set<String>> usedValues = new HashMap<>();
    private int usedProcesses;

    /** Creates a tracker of the values of the client {@code tags} that one task's replicas occupy, initially none. */
    TagSpread(Map<ProcessId, KafkaStreamsState> processes, Collection<String> tags) {
        this.processes = processes;
        this.tags = Set.copyOf(tags);
    }

    /** Records that a process hosts a replica of the task. */
    void use(ProcessId process) {
        usedProcesses++;
        tagsOf(process).forEach((tag, value) -> {
            if (tags.contains(tag)) {
                if (different(processes.values(), tag) <= usedProcesses) {
                    usedValues.remove(tag);
                } else {
                    usedValues.computeIfAbsent(tag, _ -> new HashSet<>()).add(value);
                }
            }
        });
    }

    /**
     * Returns whether a process shares no client tag value with the processes that already host the task. A tag is
     * ignored once the task has as many hosts as the tag has distinct values.
     */
    boolean isApart(ProcessId process) {
        Map<String, String> own = tagsOf(process);
        return usedValues.entrySet().stream().noneMatch(used -> {
            String value = own.get(used.getKey());
            return value != null && used.getValue().contains(value);
        });
    }

    private Map<String, String> tagsOf(ProcessId process) {
        return ProcessLoads.entryOf(processes, process).clientTags();
    }

    /**
     * Returns a predicate that allows a standby move unless the task's replicas would then be spread less widely over
     * the values of the {@code rack.aware.assignment.tags}.
     */
    static MoveStandbyTaskPredicate keepingDifference(ApplicationState application) {
        List<String> tags = application.assignmentConfigs().rackAwareAssignmentTags();
        Map<ProcessId, KafkaStreamsState> processes = application.kafkaStreamsStates(false);
        return (source, destination, task, assignments) -> {
            List<KafkaStreamsState> others = processes.values().stream()
                    .filter(state -> !state.processId().equals(source.processId()))
                    .filter(state -> {
                        KafkaStreamsAssignment assignment = assignments.get(state.processId());
                        return assignment != null && assignment.tasks().containsKey(task);
                    })
                    .toList();
            return differsAsMuch(with(others, destination), with(others, source), tags);
        };
    }

    private static List<KafkaStreamsState> with(List<KafkaStreamsState> others, KafkaStreamsState one) {
        return Stream.concat(others.stream(), Stream.of(one)).toList();
    }

    /**
     * Returns whether the processes in {@code some} are spread at least as widely over the client {@code tags} as those
     * in {@code others}: they have at least as many distinct tag values, and no more repeated ones.
     */
    static boolean differsAsMuch(
            List<KafkaStreamsState> some, List<KafkaStreamsState> others, Collection<String> tags) {
        return tags.stream().mapToLong(tag -> different(some, tag)).sum()
                        >= tags.stream()
                                .mapToLong(tag -> different(others, tag))
                                .sum()
                && tags.stream().mapToLong(tag -> shared(some, tag)).sum()
                        <= tags.stream().mapToLong(tag -> shared(others, tag)).sum();
    }

    private static long different(Collection<KafkaStreamsState> processes, String tag) {
        return values(processes, tag).distinct().count();
    }

    private static long shared(List<KafkaStreamsState> processes, String tag) {
        return values(processes, tag).count() - different(processes, tag);
    }

    private static Stream<String> values(Collection<KafkaStreamsState> processes, String tag) {
        return processes.stream()
                .flatMap(state -> Optional.ofNullable(state.clientTags().get(tag)).stream());
    }
}
