package io.streamwright.processor.assignment.assignors;

import io.streamwright.placement.ActivePlacement;
import io.streamwright.placement.ProcessLoads;
import io.streamwright.placement.StandbyPlacement;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignmentUtils;
import io.streamwright.processor.assignment.TaskAssignmentUtils.RackAwareOptimizationParams;
import io.streamwright.processor.assignment.TaskAssignor;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The default assignor, which keeps tasks running while their state is copied to a new process (KIP-441).
 *
 * <p>It first computes a target process for each task, moving tasks only to balance load or reduce cross-rack traffic.
 * If the target lags by more than {@code acceptable.recovery.lag} records, the task runs on a caught-up process and the
 * target gets a warm-up replica, which is a temporary standby. There are at most {@code max.warmup.replicas} at a time.
 * If no process is caught up, the task moves to its target immediately, unless its previous owner lags less. Until all
 * tasks are at their targets, a follow-up rebalance is requested after {@code probing.rebalance.interval.ms}.
 *
 * <p>The {@code num.standby.replicas} standbys of a task stay in place as far as load, tags and racks allow.
 *
 * <p>The assignment is stable once all tasks are at their targets and all replicas have caught up. With {@code
 * rack.aware.assignment.tags}, a standby may first move once or twice more.
 *
 * <p>Stateful tasks are balanced first. To move one, it prefers a task whose state the target has, and then a task of a
 * sub-topology of which the target has few. Moving n tasks takes about n / {@code max.warmup.replicas} rebalances. If
 * the changelogs' end offsets are unavailable, only a task's owner counts as caught up.
 */
public class HighAvailabilityTaskAssignor implements TaskAssignor {

    /** The default cost of reading a partition across racks. */
    public static final int DEFAULT_HIGH_AVAILABILITY_TRAFFIC_COST = 10;

    /** The default cost of moving a task. */
    public static final int DEFAULT_HIGH_AVAILABILITY_NON_OVERLAP_COST = 1;

    private final Clock clock;

    /** Creates an assignor that schedules probing rebalances by the system clock. */
    public HighAvailabilityTaskAssignor() {
        this(Clock.systemUTC());
    }

    /** Creates an assignor that schedules probing rebalances by the given clock. */
    public HighAvailabilityTaskAssignor(Clock clock) {
        this.clock = clock;
    }

    @Override
    public TaskAssignment assign(ApplicationState applicationState) {
        ReplicaLags lags = new ReplicaLags(applicationState);
        ProcessLoads loads = new ProcessLoads(applicationState.kafkaStreamsStates(false));
        Map<TaskId, ProcessId> targets = targets(applicationState, lags, loads);
        Map<TaskId, ProcessId> homes = homes(applicationState, lags, targets);
        Map<ProcessId, KafkaStreamsAssignment> assignments = AssignmentSteps.of(applicationState, homes);
        placeStandbys(applicationState, lags, loads, assignments);
        List<TaskId> waiting = targets.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(homes.get(entry.getKey())))
                .map(Map.Entry::getKey)
                .toList();
        warmUp(applicationState, lags, waiting, targets, assignments);
        long waitMs = applicationState.assignmentConfigs().probingRebalanceIntervalMs();
        return AssignmentSteps.result(
                assignments, waiting.isEmpty() ? null : clock.instant().plusMillis(waitMs));
    }

    /**
     * Returns the process that should run each task in the balanced assignment, once its state is restored there. Tasks
     * with changelogs are assigned first, because they are expensive to move.
     */
    private static Map<TaskId, ProcessId> targets(ApplicationState application, ReplicaLags lags, ProcessLoads loads) {
        ActivePlacement placement = new ActivePlacement(loads, lags::distance);
        Map<TaskId, ProcessId> targets = new TreeMap<>();
        boolean minimisesTraffic = AssignmentSteps.minimisesTraffic(application);
        for (Set<TaskId> tasks : List.of(lags.tasksWithChangelog(), lags.tasksWithout())) {
            Map<TaskId, ProcessId> owners = lags.homesToKeep(tasks);
            owners.forEach(placement::keep);
            placement.place(
                    tasks.stream().filter(task -> !owners.containsKey(task)).toList());
            placement.balance(tasks);
        }
        targets.putAll(placement.homes());
        if (minimisesTraffic) {
            Map<ProcessId, KafkaStreamsAssignment> assignments = AssignmentSteps.of(application, targets);
            TaskAssignmentUtils.optimizeRackAwareActiveTasks(
                    costs(application).forTasks(lags.tasksWithChangelog()), assignments);
            TaskAssignmentUtils.optimizeRackAwareActiveTasks(
                    AssignmentSteps.costsWithoutState(application).forTasks(lags.tasksWithout()), assignments);
            assignments.forEach(
                    (process, assignment) -> assignment.tasks().keySet().forEach(task -> targets.put(task, process)));
        }
        return targets;
    }

    /**
     * Chooses the process that runs each task after this rebalance, preferring one whose state is caught up.
     *
     * @param targets each task's process in the balanced assignment, which is chosen as soon as it has caught up
     */
    private static Map<TaskId, ProcessId> homes(
            ApplicationState application, ReplicaLags lags, Map<TaskId, ProcessId> targets) {
        ProcessLoads loads = new ProcessLoads(application.kafkaStreamsStates(false));
        Map<TaskId, ProcessId> homes = new TreeMap<>();
        targets.forEach((task, target) -> {
            ProcessId home = lags.homeFor(task, target, loads.byLoad());
            loads.add(home, 1);
            homes.put(task, home);
        });
        return homes;
    }

    /**
     * Adds the standby tasks to {@code assignments}.
     *
     * @param loads the task counts of the eventual, balanced assignment, so that standbys need not move when active
     *     tasks do
     */
    private static void placeStandbys(
            ApplicationState application,
            ReplicaLags lags,
            ProcessLoads loads,
            Map<ProcessId, KafkaStreamsAssignment> assignments) {
        AssignmentSteps.placeStandbys(
                new StandbyPlacement(application, assignments, loads, lags::distanceOfStandby),
                assignments,
                AssignmentSteps.minimisesTraffic(application) ? costs(application) : null);
    }

    /**
     * Adds up to {@code max.warmup.replicas} warm-up replicas to {@code assignments}, smallest lag first. A process
     * that already has a standby of the task needs none.
     *
     * @param waiting the tasks that cannot move yet, because their destination has not caught up
     * @param targets the destination process of each task
     */
    private static void warmUp(
            ApplicationState application,
            ReplicaLags lags,
            List<TaskId> waiting,
            Map<TaskId, ProcessId> targets,
            Map<ProcessId, KafkaStreamsAssignment> assignments) {
        Map<TaskId, KafkaStreamsAssignment> cold = new TreeMap<>();
        for (TaskId task : waiting) {
            assignments.values().stream()
                    .filter(assignment -> assignment.processId().equals(targets.get(task)))
                    .filter(assignment -> !assignment.tasks().containsKey(task))
                    .forEach(assignment -> cold.put(task, assignment));
        }
        cold.entrySet().stream()
                .sorted(Comparator.<Map.Entry<TaskId, KafkaStreamsAssignment>>comparingLong(entry ->
                                lags.distance(entry.getKey(), entry.getValue().processId()))
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(application.assignmentConfigs().maxWarmupReplicas())
                .forEach(entry ->
                        entry.getValue().assignTask(new AssignedTask(entry.getKey(), AssignedTask.Type.STANDBY)));
    }

    private static RackAwareOptimizationParams costs(ApplicationState application) {
        AssignmentConfigs configs = application.assignmentConfigs();
        return RackAwareOptimizationParams.of(application)
                .withTrafficCostOverride(configs.rackAwareTrafficCost().orElse(DEFAULT_HIGH_AVAILABILITY_TRAFFIC_COST))
                .withNonOverlapCostOverride(
                        configs.rackAwareNonOverlapCost().orElse(DEFAULT_HIGH_AVAILABILITY_NON_OVERLAP_COST));
    }
}
