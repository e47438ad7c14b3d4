package io.streamwright.assign;

import io.streamwright.processor.TaskId;
import java.time.Instant;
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

    Set<TaskId> active(String member) {
        return active.getOrDefault(member, Set.of());
    }

    Set<TaskId> standby(String member) {
        return standby.getOrDefault(member, Set.of());
    }
}
