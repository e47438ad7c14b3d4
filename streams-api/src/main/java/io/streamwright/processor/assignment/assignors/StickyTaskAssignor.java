package io.streamwright.processor.assignment.assignors;

import io.streamwright.placement.ActivePlacement;
import io.streamwright.placement.ProcessLoads;
import io.streamwright.placement.StandbyPlacement;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsState;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignmentUtils;
import io.streamwright.processor.assignment.TaskAssignmentUtils.RackAwareOptimizationParams;
import io.streamwright.processor.assignment.TaskAssignor;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps tasks on their previous processes as far as load balance allows (KIP-924).
 *
 * <p>It ignores lags and uses no warm-up replicas: a moved task restores its state on the new process. Standby and rack
 * settings apply.
 */
public class StickyTaskAssignor implements TaskAssignor {

    /** The default cost of reading a partition across racks. */
    public static final int DEFAULT_STICKY_TRAFFIC_COST = 1;

    /** The default cost of moving a task. */
    public static final int DEFAULT_STICKY_NON_OVERLAP_COST = 10;

    private final boolean mustPreserveActiveTaskAssignment;

    /** Creates an assignor that moves tasks to balance the load. */
    public StickyTaskAssignor() {
        this(false);
    }

    /**
     * Creates an assignor.
     *
     * @param mustPreserveActiveTaskAssignment whether to keep all active tasks in place regardless of balance, and
     *     request an immediate follow-up rebalance
     */
    public StickyTaskAssignor(boolean mustPreserveActiveTaskAssignment) {
        this.mustPreserveActiveTaskAssignment = mustPreserveActiveTaskAssignment;
    }

    @Override
    public TaskAssignment assign(ApplicationState applicationState) {
        ProcessLoads loads = new ProcessLoads(applicationState.kafkaStreamsStates(false));
        Previous previous = new Previous(applicationState);
        ActivePlacement active = new ActivePlacement(loads, previous::distance);
        Set<TaskId> tasks = applicationState.allTasks().keySet();
        previous.activeOf(tasks).forEach(active::keep);
        active.place(previous.withoutActive(tasks));
        if (!mustPreserveActiveTaskAssignment) {
            active.balance(tasks);
        }
        Map<ProcessId, KafkaStreamsAssignment> assignments = AssignmentSteps.of(applicationState, active.homes());
        boolean minimisesTraffic =
                !mustPreserveActiveTaskAssignment && AssignmentSteps.minimisesTraffic(applicationState);
        RackAwareOptimizationParams costs = costs(applicationState);
        if (minimisesTraffic) {
            TaskAssignmentUtils.optimizeRackAwareActiveTasks(costs.forStatefulTasks(), assignments);
            TaskAssignmentUtils.optimizeRackAwareActiveTasks(
                    AssignmentSteps.costsWithoutState(applicationState), assignments);
        }
        AssignmentSteps.placeStandbys(
                new StandbyPlacement(applicationState, assignments, loads, previous::distanceOfStandby),
                assignments,
                minimisesTraffic ? costs : null);
        return AssignmentSteps.result(assignments, mustPreserveActiveTaskAssignment ? Instant.EPOCH : null);
    }

    private static RackAwareOptimizationParams costs(ApplicationState application) {
        AssignmentConfigs configs = application.assignmentConfigs();
        return RackAwareOptimizationParams.of(application)
                .withTrafficCostOverride(configs.rackAwareTrafficCost().orElse(DEFAULT_STICKY_TRAFFIC_COST))
                .withNonOverlapCostOverride(configs.rackAwareNonOverlapCost().orElse(DEFAULT_STICKY_NON_OVERLAP_COST));
    }

    /** The assignment before this rebalance. */
    private static final class Previous {
        private static final long STANDBY = 2;
        private static final long FAR = 3;

        private final Map<ProcessId, KafkaStreamsState> processes;

        private Previous(ApplicationState application) {
            this.processes = new TreeMap<>(application.kafkaStreamsStates(false));
        }

        private Map<TaskId, ProcessId> activeOf(Set<TaskId> tasks) {
            Map<TaskId, ProcessId> owners = new TreeMap<>();
            processes.forEach((process, state) -> state.previousActiveTasks().stream()
                    .filter(tasks::contains)
                    .forEach(task -> owners.putIfAbsent(task, process)));
            return owners;
        }

        private Collection<TaskId> withoutActive(Set<TaskId> tasks) {
            Set<TaskId> owned = activeOf(tasks).keySet();
            return tasks.stream().filter(task -> !owned.contains(task)).toList();
        }

        /**
         * Ranks a process as the host of an active task; lower is better. Returns 0 if the task was active on it before
         * the rebalance, 2 if it had a standby, and 3 otherwise. The uneven steps make keeping a task in place count
         * for more than reusing a standby.
         */
        private long distance(TaskId task, ProcessId process) {
            KafkaStreamsState state = processes.get(process);
            if (state == null) {
                return FAR;
            }
            return state.previousActiveTasks().contains(task)
                    ? 0
                    : state.previousStandbyTasks().contains(task) ? STANDBY : FAR;
        }

        /**
         * Ranks a process as the host of a task's standby; lower is better. A process that had the standby before the
         * rebalance comes first, then the one that had the active task, then all others.
         */
        private long distanceOfStandby(TaskId task, ProcessId process) {
            long distance = distance(task, process);
            return distance == FAR ? FAR : STANDBY - distance;
        }
    }
}
