package io.streamwright.assign;

import io.streamwright.processor.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** Derives from a rebalance the owner of each input partition, which Kafka's tools display. */
public final class PartitionOwners {
    private PartitionOwners() {}

    /**
     * Returns the input partitions of each member's tasks, by member id. A moving task counts for the member that still
     * has it open. While all members are starting, the tasks count for one of them, since the leader's consumer would warn of topics
     * without an owner. Refused members are omitted.
     *
     * @param subscriptions each member's serialized {@link MemberState}
     * @param assignments each member's serialized {@link MemberAssignment}
     * @param tasks all tasks of the application
     * @param inputs returns the input partitions of a task
     */
    public static Map<String, Set<TopicPartition>> of(
            Map<String, byte[]> subscriptions,
            Map<String, byte[]> assignments,
            Set<TaskId> tasks,
            Function<TaskId, Set<TopicPartition>> inputs) {
        Map<String, MemberState> states = new HashMap<>();
        subscriptions.forEach((member, bytes) -> states.put(member, GroupFormat.readState(bytes)));
        Map<TaskId, String> owners = new HashMap<>(GroupLeader.holders(states));
        Set<String> accepting = new HashSet<>();
        assignments.forEach((member, bytes) -> {
            MemberAssignment assignment = GroupFormat.readAssignment(bytes);
            assignment.active().forEach(task -> owners.put(task, member));
            if (subscriptions.containsKey(member) && assignment.refusal().isEmpty()) {
                accepting.add(member);
            }
        });
        if (states.values().stream().noneMatch(MemberState::isReady)) {
            accepting.stream().sorted().findFirst().ifPresent(first -> tasks.forEach(task -> owners.put(task, first)));
        }
        Map<String, Set<TopicPartition>> partitions = new HashMap<>();
        owners.forEach((task, member) -> {
            if (accepting.contains(member)) {
                partitions.computeIfAbsent(member, _ -> new HashSet<>()).addAll(inputs.apply(task));
            }
        });
        return partitions;
    }
}
