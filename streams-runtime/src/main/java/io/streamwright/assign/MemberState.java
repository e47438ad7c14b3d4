package io.streamwright.assign;

import io.streamwright.processor.TaskId;
import java.util.Map;
import java.util.Set;

/**
 * The subscription data that an instance sends to the leader in a rebalance.
 *
 * @param generation the group generation of its last assignment; -1 if it has none or has lost it
 * @param held its active tasks, including those being opened or closed, which no other instance may get yet
 * @param positions for each task that has local state but is not active here, the sum of the changelog offsets that its
 *     stores have reached
 * @param stop the reason if it requests a shutdown of all instances; otherwise empty
 */
public record MemberState(
        Instance instance,
        int generation,
        Set<TaskId> held,
        Map<TaskId, Long> positions,
        String stop,
        Readiness readiness) {
    public MemberState {
        held = Set.copyOf(held);
        positions = Map.copyOf(positions);
    }

    MemberState holding(Set<TaskId> newHeld) {
        return new MemberState(instance, generation, newHeld, positions, stop, readiness);
    }

    boolean isReady() {
        return readiness == Readiness.READY;
    }
}
