package io.streamwright.assign;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.processor.TaskId;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The active and standby tasks that the assignor chose for each group member, by member id. A task that moves is handed
 * over only after its previous instance has closed it.
 *
 * @param askAgain the time of a follow-up rebalance, if one is needed
 */
public record Placement(Map<String, Set<TaskId>> active, Map<String, Set<TaskId>> standby, Optional<Instant> askAgain) {
    public Placement {
        active = Map.copyOf(active);
        standby = Map.copyOf(standby);
    }

    /** Returns this placement, except that a task stays with its holder rather than move to another member than the given ones. */
    Placement movingOnlyTo(Set<String> members, Map<TaskId, String> holders) {
        Map<String, Set<TaskId>> newActive = new HashMap<>();
        active.forEach((member, tasks) -> tasks.forEach(task -> newActive
                .computeIfAbsent(
                        members.contains(member) ? member : holders.getOrDefault(task, member), _ -> new HashSet<>())
                .add(task)));
        Map<String, Set<TaskId>> newStandby = Maps.transformEntries(
                standby, (member, tasks) -> Sets.difference(tasks, newActive.getOrDefault(member, Set.of())));
        return new Placement(newActive, newStandby, askAgain);
    }

    Set<TaskId> active(String member) {
        return active.getOrDefault(member, Set.of());
    }

    Set<TaskId> standby(String member) {
        return standby.getOrDefault(member, Set.of());
    }
}
