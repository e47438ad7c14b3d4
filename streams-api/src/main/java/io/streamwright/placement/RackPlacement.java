package io.streamwright.placement;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
import io.streamwright.processor.assignment.KafkaStreamsState;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignmentUtils.MoveStandbyTaskPredicate;
import io.streamwright.processor.assignment.TaskInfo;
import io.streamwright.processor.assignment.TaskTopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Swaps tasks between processes to reduce cross-rack traffic (KIP-925). Not thread-safe.
 *
 * <p>A task costs {@code trafficCost} for each of its partitions without a replica in its process's rack, plus {@code
 * nonOverlapCost} if it moves. Each process keeps its task count.
 */
public final class RackPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(RackPlacement.class);

    /**
     * The maximum number of times that standby optimization loops over all standbys when {@code
     * rack.aware.assignment.tags} is set. It needs several iterations because it then moves one replica of a task at a
     * time, and one move can enable another.
     */
    private static final int MAX_ITERATIONS = 4;

    private final ApplicationState application;
    private final Map<ProcessId, KafkaStreamsState> processes;
    private final Map<ProcessId, KafkaStreamsAssignment> assignments;
    private final int trafficCost;
    private final int nonOverlapCost;

    /**
     * Creates a rack-aware optimizer that modifies {@code assignments} in place, adding an empty assignment for any
     * process without one.
     *
     * @param trafficCost the cost of each partition that a task reads from another rack
     * @param nonOverlapCost the cost of moving a task to another process
     */
    public RackPlacement(
            ApplicationState application,
            Map<ProcessId, KafkaStreamsAssignment> assignments,
            int trafficCost,
            int nonOverlapCost) {
        this.application = application;
        this.processes = application.kafkaStreamsStates(false);
        this.assignments = assignments;
        this.trafficCost = trafficCost;
        this.nonOverlapCost = nonOverlapCost;
    }

    /** Returns whether a rack-aware strategy is configured and the racks of all processes and partitions are known. */
    public static boolean isPossible(ApplicationState application, AssignedTask.Type type) {
        if (RackStrategy.of(application) == RackStrategy.NONE) {
            LOG.debug("rack-aware assignment is skipped: rack.aware.assignment.strategy is none");
            return false;
        }
        Stream<String> processes = application.kafkaStreamsStates(false).values().stream()
                .filter(state -> state.rackId().isEmpty())
                .map(state -> "process " + state.processId() + " (set client.rack)");
        Stream<String> partitions = application.allTasks().values().stream()
                .flatMap(task -> partitions(task, type))
                .filter(partition -> partition.rackIds().map(Set::isEmpty).orElse(true))
                .map(partition -> "partition " + partition.topicPartition());
        String unknown =
                Stream.concat(processes, partitions).distinct().sorted().collect(Collectors.joining(", "));
        if (!unknown.isEmpty()) {
            LOG.warn("rack-aware assignment is skipped: no rack is known for {}", unknown);
        }
        return unknown.isEmpty();
    }

    /**
     * Swaps the given active tasks between processes to reduce cross-rack traffic.
     *
     * @throws IllegalArgumentException if one is not assigned to exactly one process; nothing was changed
     */
    public void moveActive(SortedSet<TaskId> tasks) {
        StandbyPlacement.addMissing(application, assignments);
        SortedMap<TaskId, Set<ProcessId>> homes = homes(tasks, AssignedTask.Type.ACTIVE);
        for (TaskId task : tasks) {
            Set<ProcessId> found = homes.getOrDefault(task, Set.of());
            if (found.size() != 1) {
                throw new IllegalArgumentException("task " + task + " is active on "
                        + (found.isEmpty() ? "no process" : "more than one process: " + found));
            }
        }
        move(AssignedTask.Type.ACTIVE, homes);
    }

    /**
     * Swaps the given tasks' standbys between processes to reduce cross-rack traffic. A standby never moves to a
     * process that already hosts the task, and no move leaves a task's replicas on fewer distinct values of the {@code
     * rack.aware.assignment.tags}.
     */
    public void moveStandbys(SortedSet<TaskId> tasks) {
        StandbyPlacement.addMissing(application, assignments);
        if (application.assignmentConfigs().rackAwareAssignmentTags().isEmpty()) {
            move(AssignedTask.Type.STANDBY, homes(tasks, AssignedTask.Type.STANDBY));
            return;
        }
        MoveStandbyTaskPredicate moves = TagSpread.keepingDifference(application);
        boolean hasMoved = true;
        for (int iteration = 0; hasMoved && iteration < MAX_ITERATIONS; iteration++) {
            hasMoved = false;
            for (int replica = 0; replica < processes.size(); replica++) {
                hasMoved |= moveOneStandby(tasks, replica, moves);
            }
        }
    }

    /**
     * Reassigns at most one standby of each task to reduce cross-rack traffic, and returns whether any moved.
     *
     * @param replica the index of the standby to consider, among a task's standbys sorted by process id
     * @param moves decides whether a move is allowed
     */
    private boolean moveOneStandby(SortedSet<TaskId> tasks, int replica, MoveStandbyTaskPredicate moves) {
        SortedMap<TaskId, Set<ProcessId>> movable = new TreeMap<>();
        homes(tasks, AssignedTask.Type.STANDBY).forEach((task, homes) -> {
            if (replica < homes.size()) {
                movable.put(task, Set.of(List.copyOf(homes).get(replica)));
            }
        });
        if (movable.isEmpty()) {
            return false;
        }
        Map<TaskId, Set<ProcessId>> better = spread(
                AssignedTask.Type.STANDBY,
                movable,
                (task, process) -> !has(process, task)
                        && movable.getOrDefault(task, Set.of()).stream()
                                .allMatch(source -> moves.canMoveStandbyTask(
                                        stateOf(source), stateOf(process), task, assignments)));
        boolean hasMoved = !better.equals(movable);
        apply(AssignedTask.Type.STANDBY, movable, better);
        return hasMoved;
    }

    private SortedMap<TaskId, Set<ProcessId>> homes(SortedSet<TaskId> tasks, AssignedTask.Type type) {
        SortedMap<TaskId, Set<ProcessId>> homes = new TreeMap<>();
        for (ProcessId process : new TreeSet<>(processes.keySet())) {
            for (AssignedTask task : assignmentOf(process).tasks().values()) {
                if (task.type() == type && tasks.contains(task.id())) {
                    homes.computeIfAbsent(task.id(), _ -> new TreeSet<>()).add(process);
                }
            }
        }
        return homes;
    }

    private Map<TaskId, Set<ProcessId>> spread(
            AssignedTask.Type type, Map<TaskId, Set<ProcessId>> homes, BiPredicate<TaskId, ProcessId> isAllowed) {
        ReplicaFlow flow = new ReplicaFlow(
                homes,
                processes.keySet(),
                isAllowed,
                (task, process) -> traffic(task, type, process)
                        + (homes.getOrDefault(task, Set.of()).contains(process) ? 0 : nonOverlapCost),
                this::knewBefore);
        return flow.solve(RackStrategy.of(application) == RackStrategy.BALANCE_SUBTOPOLOGY);
    }

    private long traffic(TaskId task, AssignedTask.Type type, ProcessId process) {
        Optional<String> rack = stateOf(process).rackId();
        TaskInfo info = application.allTasks().get(task);
        if (info == null) {
            throw new IllegalArgumentException("the application has no task " + task);
        }
        return trafficCost
                * partitions(info, type)
                        .filter(partition ->
                                !partition.rackIds().orElse(Set.of()).contains(rack.orElse("")))
                        .count();
    }

    /**
     * Returns the partitions that count towards a task's traffic: all of them for an active task, only the changelogs
     * for a standby.
     */
    private static Stream<TaskTopicPartition> partitions(TaskInfo task, AssignedTask.Type type) {
        return task.topicPartitions().stream()
                .filter(partition -> type == AssignedTask.Type.ACTIVE || partition.isChangelog());
    }

    private boolean knewBefore(TaskId task, ProcessId process) {
        KafkaStreamsState state = stateOf(process);
        return state.previousActiveTasks().contains(task)
                || state.previousStandbyTasks().contains(task);
    }

    private void move(AssignedTask.Type type, Map<TaskId, Set<ProcessId>> homes) {
        apply(type, homes, spread(type, homes, (task, process) -> !has(process, task)));
    }

    private void apply(AssignedTask.Type type, Map<TaskId, Set<ProcessId>> before, Map<TaskId, Set<ProcessId>> after) {
        before.forEach((task, homes) ->
                homes.forEach(process -> assignmentOf(process).removeTask(new AssignedTask(task, type))));
        after.forEach((task, homes) ->
                homes.forEach(process -> assignmentOf(process).assignTask(new AssignedTask(task, type))));
    }

    private boolean has(ProcessId process, TaskId task) {
        return assignmentOf(process).tasks().containsKey(task);
    }

    private KafkaStreamsAssignment assignmentOf(ProcessId process) {
        KafkaStreamsAssignment assignment = assignments.get(process);
        if (assignment == null) {
            throw new IllegalArgumentException("process " + process + " has no assignment");
        }
        return assignment;
    }

    private KafkaStreamsState stateOf(ProcessId process) {
        return ProcessLoads.entryOf(processes, process);
    }

    /** The values of {@code rack.aware.assignment.strategy} (KIP-925). */
    private enum RackStrategy {
        /** Ignores racks. */
        NONE,
        /** Minimizes cross-rack traffic. */
        MIN_TRAFFIC,
        /** Minimizes cross-rack traffic while spreading each sub-topology evenly. */
        BALANCE_SUBTOPOLOGY;

        static RackStrategy of(ApplicationState application) {
            String name = application.assignmentConfigs().rackAwareAssignmentStrategy();
            return switch (name) {
                case "none" -> NONE;
                case "min_traffic" -> MIN_TRAFFIC;
                case "balance_subtopology" -> BALANCE_SUBTOPOLOGY;
                default -> throw new IllegalArgumentException("unknown rack.aware.assignment.strategy: " + name);
            };
        }
    }
}
