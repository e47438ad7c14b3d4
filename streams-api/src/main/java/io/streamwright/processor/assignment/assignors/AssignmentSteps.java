package io.streamwright.processor.assignment.assignors;

import io.streamwright.StreamsConfig;
import io.streamwright.placement.StandbyPlacement;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignmentUtils;
import io.streamwright.processor.assignment.TaskAssignmentUtils.RackAwareOptimizationParams;
import io.streamwright.processor.assignment.TaskAssignor.TaskAssignment;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Steps that the built-in assignors share when they build an assignment. */
final class AssignmentSteps {
    /**
     * The rack-aware assignment cost of each partition that a stateless task reads from another rack. Moving such a
     * task is free, so this cost alone determines its placement.
     */
    private static final int TRAFFIC_COST_WITHOUT_STATE = 1;

    private static final int NON_OVERLAP_COST_WITHOUT_STATE = 0;

    private static final int MAX_ITERATIONS = 4;

    private AssignmentSteps() {}

    /** Converts a map from active task to process into one assignment for each process. */
    static Map<ProcessId, KafkaStreamsAssignment> of(ApplicationState application, Map<TaskId, ProcessId> homes) {
        Map<ProcessId, KafkaStreamsAssignment> assignments = new TreeMap<>();
        StandbyPlacement.addMissing(application, assignments);
        homes.forEach((task, process) -> assignments.computeIfPresent(process, (_, assignment) -> {
            assignment.assignTask(new AssignedTask(task, AssignedTask.Type.ACTIVE));
            return assignment;
        }));
        return assignments;
    }

    /** Returns whether a rack-aware strategy is configured. */
    static boolean minimisesTraffic(ApplicationState application) {
        return !application
                .assignmentConfigs()
                .rackAwareAssignmentStrategy()
                .equals(StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_NONE);
    }

    /** Returns the rack-aware optimization parameters for stateless tasks. */
    static RackAwareOptimizationParams costsWithoutState(ApplicationState application) {
        return RackAwareOptimizationParams.of(application)
                .forStatelessTasks()
                .withTrafficCostOverride(TRAFFIC_COST_WITHOUT_STATE)
                .withNonOverlapCostOverride(NON_OVERLAP_COST_WITHOUT_STATE);
    }

    /**
     * Places standbys, preferring their previous hosts, then balances them and optionally reduces cross-rack traffic.
     * The last two steps repeat, because a move that saves traffic can allow further balancing.
     *
     * @param costs the rack-aware costs, or null to ignore racks
     */
    static void placeStandbys(
            StandbyPlacement placement,
            Map<ProcessId, KafkaStreamsAssignment> assignments,
            @Nullable RackAwareOptimizationParams costs) {
        placement.place();
        placement.balance();
        if (costs == null) {
            return;
        }
        for (int iteration = 0; iteration < MAX_ITERATIONS; iteration++) {
            TaskAssignmentUtils.optimizeRackAwareStandbyTasks(costs, assignments);
            if (!placement.balance()) {
                return;
            }
        }
    }

    /**
     * Combines the assignments of all processes into the assignor's result.
     *
     * @param followUp when the process with the lowest id is to trigger a follow-up rebalance; null for none
     */
    static TaskAssignment result(Map<ProcessId, KafkaStreamsAssignment> assignments, @Nullable Instant followUp) {
        Map<ProcessId, KafkaStreamsAssignment> result = new TreeMap<>(assignments);
        if (followUp != null) {
            result.keySet().stream()
                    .findFirst()
                    .ifPresent(first -> result.computeIfPresent(
                            first, (_, assignment) -> assignment.withFollowupRebalance(followUp)));
        }
        return new TaskAssignment(result.values());
    }
}
