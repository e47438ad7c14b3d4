package io.streamwright.processor.assignment;

import io.streamwright.StreamsConfig;
import io.streamwright.placement.RackPlacement;
import io.streamwright.placement.StandbyPlacement;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
import io.streamwright.processor.assignment.TaskAssignor.AssignmentError;
import io.streamwright.processor.assignment.TaskAssignor.TaskAssignment;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Building blocks for task assignors (KIP-924). */
public final class TaskAssignmentUtils {
    private static final Logger LOG = LoggerFactory.getLogger(TaskAssignmentUtils.class);

    private TaskAssignmentUtils() {}

    /**
     * Validates an assignment and logs the first error.
     *
     * <p>Unassigned tasks are not detected here, but the engine still rejects such an assignment.
     *
     * @return the first error found, or {@link AssignmentError#NONE}
     */
    public static AssignmentError validateTaskAssignment(
            ApplicationState applicationState, TaskAssignment taskAssignment) {
        Map<TaskId, ProcessId> active = new HashMap<>();
        Map<TaskId, ProcessId> standby = new TreeMap<>();
        Set<ProcessId> assigned = new TreeSet<>();
        for (KafkaStreamsAssignment assignment : taskAssignment.assignment()) {
            ProcessId process = assignment.processId();
            assigned.add(process);
            for (AssignedTask task : assignment.tasks().values()) {
                if (!applicationState.allTasks().containsKey(task.id())) {
                    LOG.error("task {} of process {} is not a task of the application", task, process);
                    return AssignmentError.UNKNOWN_TASK_ID;
                }
                if (task.type() == AssignedTask.Type.STANDBY) {
                    standby.put(task.id(), process);
                    continue;
                }
                ProcessId other = active.put(task.id(), process);
                if (other != null) {
                    LOG.error("task {} is active on process {} and on process {}", task.id(), other, process);
                    return AssignmentError.ACTIVE_TASK_ASSIGNED_MULTIPLE_TIMES;
                }
            }
        }
        for (Map.Entry<TaskId, ProcessId> entry : standby.entrySet()) {
            TaskInfo task = applicationState.allTasks().get(entry.getKey());
            if (task != null && !task.isStateful()) {
                LOG.error("task {} has no stores, but a standby on process {}", entry.getKey(), entry.getValue());
                return AssignmentError.INVALID_STANDBY_TASK;
            }
        }
        return checkProcesses(applicationState.kafkaStreamsStates(false).keySet(), assigned);
    }

    private static AssignmentError checkProcesses(Set<ProcessId> known, Set<ProcessId> assigned) {
        Set<ProcessId> missing = new TreeSet<>(known);
        missing.removeAll(assigned);
        if (!missing.isEmpty()) {
            LOG.error("processes {} have no assignment, not even one without tasks", missing);
            return AssignmentError.MISSING_PROCESS_ID;
        }
        Set<ProcessId> unknown = new TreeSet<>(assigned);
        unknown.removeAll(known);
        if (!unknown.isEmpty()) {
            LOG.error("processes {} have an assignment, but do not belong to the application", unknown);
            return AssignmentError.UNKNOWN_PROCESS_ID;
        }
        return AssignmentError.NONE;
    }

    /**
     * Returns a new mutable map that assigns each process its previous tasks.
     *
     * @throws IllegalStateException if a process had a task both as active and as standby
     */
    public static Map<ProcessId, KafkaStreamsAssignment> identityAssignment(ApplicationState applicationState) {
        Map<ProcessId, KafkaStreamsAssignment> assignments = new HashMap<>();
        applicationState.kafkaStreamsStates(false).forEach((process, state) -> {
            Set<AssignedTask> tasks = new HashSet<>();
            state.previousActiveTasks().forEach(task -> tasks.add(new AssignedTask(task, AssignedTask.Type.ACTIVE)));
            state.previousStandbyTasks().forEach(task -> tasks.add(new AssignedTask(task, AssignedTask.Type.STANDBY)));
            assignments.put(process, KafkaStreamsAssignment.of(process, tasks));
        });
        return assignments;
    }

    /**
     * Adds {@code num.standby.replicas} standbys for each task with a changelog, on the least loaded processes that do
     * not already host the task. With {@code rack.aware.assignment.tags}, it prefers processes whose tag values differ
     * from those of the task's other hosts (KIP-708).
     *
     * @param kafkaStreamsAssignments modified in place; missing processes are added
     */
    public static void defaultStandbyTaskAssignment(
            ApplicationState applicationState, Map<ProcessId, KafkaStreamsAssignment> kafkaStreamsAssignments) {
        new StandbyPlacement(applicationState, kafkaStreamsAssignments).place();
    }

    /**
     * Swaps active tasks between processes to minimize the combined cost of cross-rack reads and task moves (KIP-925).
     * Each process keeps its task count and, with the strategy {@code balance_subtopology}, gets a proportional share
     * of each sub-topology. Ties go to the assignment with the fewest moves.
     *
     * <p>Does nothing if the strategy is {@code none}. Logs a warning and does nothing if a cost is unset or the rack
     * of a process or partition is unknown. Call it before placing standbys, because an active task never moves to a
     * process that hosts its standby.
     *
     * @param kafkaStreamsAssignments modified in place; missing processes are added
     * @throws IllegalArgumentException if one of the tasks is not active on exactly one process; nothing was changed
     */
    public static void optimizeRackAwareActiveTasks(
            RackAwareOptimizationParams optimizationParams,
            Map<ProcessId, KafkaStreamsAssignment> kafkaStreamsAssignments) {
        SortedSet<TaskId> tasks = optimizationParams.tasksOf(kafkaStreamsAssignments, AssignedTask.Type.ACTIVE);
        if (!tasks.isEmpty() && optimizationParams.isPossible(AssignedTask.Type.ACTIVE)) {
            optimizationParams.placement(kafkaStreamsAssignments).moveActive(tasks);
        }
    }

    /**
     * Swaps standbys between processes to minimize the combined cost of cross-rack changelog reads and standby moves. A
     * standby never moves to a process that already hosts the task, and no move reduces the task's spread across {@code
     * rack.aware.assignment.tags}.
     *
     * <p>Does nothing if the rack-aware strategy is {@code none}, a cost is unset or a rack is unknown.
     *
     * @param kafkaStreamsAssignments modified in place; missing processes are added
     */
    public static void optimizeRackAwareStandbyTasks(
            RackAwareOptimizationParams optimizationParams,
            Map<ProcessId, KafkaStreamsAssignment> kafkaStreamsAssignments) {
        SortedSet<TaskId> tasks = optimizationParams.tasksOf(kafkaStreamsAssignments, AssignedTask.Type.STANDBY);
        if (!tasks.isEmpty() && optimizationParams.isPossible(AssignedTask.Type.STANDBY)) {
            optimizationParams.placement(kafkaStreamsAssignments).moveStandbys(tasks);
        }
    }

    /** Decides whether a standby task may move. Must have no side effects. */
    @FunctionalInterface
    public interface MoveStandbyTaskPredicate {

        /** Returns whether the standby may move from source to destination, given the current assignments. */
        boolean canMoveStandbyTask(
                KafkaStreamsState source,
                KafkaStreamsState destination,
                TaskId taskId,
                Map<ProcessId, KafkaStreamsAssignment> assignments);
    }

    /** Immutable parameters of a rack-aware optimization: the tasks that may move, and the costs. */
    public static final class RackAwareOptimizationParams {

        private final ApplicationState applicationState;
        private final OptionalInt trafficCost;
        private final OptionalInt nonOverlapCost;
        private final boolean isAll;
        private final SortedSet<TaskId> tasks;

        private RackAwareOptimizationParams(
                ApplicationState applicationState,
                OptionalInt trafficCost,
                OptionalInt nonOverlapCost,
                boolean isAll,
                SortedSet<TaskId> tasks) {
            this.applicationState = applicationState;
            this.trafficCost = trafficCost;
            this.nonOverlapCost = nonOverlapCost;
            this.isAll = isAll;
            this.tasks = tasks;
        }

        /** Returns parameters that cover all assigned tasks and use the configured costs. */
        public static RackAwareOptimizationParams of(ApplicationState applicationState) {
            AssignmentConfigs configs = applicationState.assignmentConfigs();
            return new RackAwareOptimizationParams(
                    applicationState,
                    configs.rackAwareTrafficCost(),
                    configs.rackAwareNonOverlapCost(),
                    true,
                    Collections.emptySortedSet());
        }

        /** Returns a copy that moves only stateful tasks. */
        public RackAwareOptimizationParams forStatefulTasks() {
            return forTasks(tasks(TaskInfo::isStateful));
        }

        /** Returns a copy that moves only stateless tasks. */
        public RackAwareOptimizationParams forStatelessTasks() {
            return forTasks(tasks(task -> !task.isStateful()));
        }

        private SortedSet<TaskId> tasks(Predicate<TaskInfo> isWanted) {
            return applicationState.allTasks().values().stream()
                    .filter(isWanted)
                    .map(TaskInfo::id)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        /** Returns a copy that moves only the given tasks. */
        public RackAwareOptimizationParams forTasks(SortedSet<TaskId> tasksToOptimize) {
            return new RackAwareOptimizationParams(
                    applicationState,
                    trafficCost,
                    nonOverlapCost,
                    false,
                    Collections.unmodifiableSortedSet(new TreeSet<>(tasksToOptimize)));
        }

        /** Returns a copy that overrides the cost of reading a partition across racks. */
        public RackAwareOptimizationParams withTrafficCostOverride(int trafficCostOverride) {
            return new RackAwareOptimizationParams(
                    applicationState, OptionalInt.of(trafficCostOverride), nonOverlapCost, isAll, tasks);
        }

        /** Returns a copy that overrides the cost of moving a task. */
        public RackAwareOptimizationParams withNonOverlapCostOverride(int nonOverlapCostOverride) {
            return new RackAwareOptimizationParams(
                    applicationState, trafficCost, OptionalInt.of(nonOverlapCostOverride), isAll, tasks);
        }

        private SortedSet<TaskId> tasksOf(Map<ProcessId, KafkaStreamsAssignment> assignments, AssignedTask.Type type) {
            if (!isAll) {
                return tasks;
            }
            return assignments.values().stream()
                    .flatMap(assignment -> assignment.tasks().values().stream())
                    .filter(task -> task.type() == type)
                    .map(AssignedTask::id)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        private boolean isPossible(AssignedTask.Type type) {
            if (!RackPlacement.isPossible(applicationState, type)) {
                return false;
            }
            Stream<String> missing = Stream.concat(
                    trafficCost.isPresent()
                            ? Stream.empty()
                            : Stream.of(StreamsConfig.RACK_AWARE_ASSIGNMENT_TRAFFIC_COST_CONFIG),
                    nonOverlapCost.isPresent()
                            ? Stream.empty()
                            : Stream.of(StreamsConfig.RACK_AWARE_ASSIGNMENT_NON_OVERLAP_COST_CONFIG));
            String names = missing.collect(Collectors.joining(", "));
            if (!names.isEmpty()) {
                LOG.warn("rack-aware assignment is skipped: set {}", names);
            }
            return names.isEmpty();
        }

        private RackPlacement placement(Map<ProcessId, KafkaStreamsAssignment> assignments) {
            return new RackPlacement(
                    applicationState, assignments, trafficCost.orElseThrow(), nonOverlapCost.orElseThrow());
        }
    }
}
