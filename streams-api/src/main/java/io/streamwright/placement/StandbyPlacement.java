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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns standbys to the least loaded processes that do not already host the task, spreading them across any
 * configured tags (KIP-708). Not thread-safe.
 */
public final class StandbyPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyPlacement.class);

    private final ApplicationState application;
    private final Map<ProcessId, KafkaStreamsState> processes;
    private final Map<ProcessId, KafkaStreamsAssignment> assignments;
    private final ProcessLoads loads;
    private final Affinity affinity;

    /**
     * Creates a standby assignor that chooses processes by their load and client tags, ignoring the state that they
     * already have.
     *
     * @param assignments modified in place; missing processes are added
     */
    public StandbyPlacement(ApplicationState application, Map<ProcessId, KafkaStreamsAssignment> assignments) {
        this(application, assignments, loadsOf(application, assignments), (_, _) -> 0);
    }

    /**
     * Creates a standby assignor that prefers the processes with the least state to restore, as measured by {@code
     * affinity}, and among those the least loaded.
     *
     * @param loads the task count of each process, which is updated as standbys are assigned
     */
    public StandbyPlacement(
            ApplicationState application,
            Map<ProcessId, KafkaStreamsAssignment> assignments,
            ProcessLoads loads,
            Affinity affinity) {
        this.application = application;
        this.processes = application.kafkaStreamsStates(false);
        this.assignments = assignments;
        this.loads = loads;
        this.affinity = affinity;
        addMissing(application, assignments);
    }

    /** Adds an assignment without tasks for each process that has none. */
    public static void addMissing(ApplicationState application, Map<ProcessId, KafkaStreamsAssignment> assignments) {
        for (ProcessId process :
                new TreeSet<>(application.kafkaStreamsStates(false).keySet())) {
            assignments.computeIfAbsent(process, id -> KafkaStreamsAssignment.of(id, Set.of()));
        }
    }

    private static ProcessLoads loadsOf(
            ApplicationState application, Map<ProcessId, KafkaStreamsAssignment> assignments) {
        ProcessLoads loads = new ProcessLoads(application.kafkaStreamsStates(false));
        assignments.forEach(
                (process, assignment) -> loads.add(process, assignment.tasks().size()));
        return loads;
    }

    /** Returns whether the task has a changelog for a standby to read. */
    public static boolean hasChangelog(TaskInfo task) {
        return task.topicPartitions().stream().anyMatch(TaskTopicPartition::isChangelog);
    }

    /** Adds the configured number of standbys for each task with a changelog, or fewer if processes run out. */
    public void place() {
        int wanted = application.assignmentConfigs().numStandbyReplicas();
        SortedMap<TaskId, Integer> open = new TreeMap<>();
        application.allTasks().values().stream()
                .filter(StandbyPlacement::hasChangelog)
                .forEach(task -> open.put(task.id(), wanted));
        List<String> tags = application.assignmentConfigs().rackAwareAssignmentTags();
        if (!tags.isEmpty()) {
            open.replaceAll((task, count) -> placeApart(task, count, tags));
        }
        List<TaskId> lacking = new ArrayList<>();
        open.forEach((task, count) -> {
            int left = place(task, count, _ -> true, _ -> {});
            if (!tags.isEmpty()) {
                keepNearest(task, tags);
            }
            if (left > 0) {
                lacking.add(task);
            }
        });
        if (!lacking.isEmpty()) {
            // No warning: that is so during each rolling restart of a small group.
            LOG.info("there are too few processes for {} standbys of tasks {}", wanted, lacking);
        }
    }

    /**
     * Assigns up to {@code count} standbys of the task to processes whose values for the client {@code tags} differ
     * from those of its other hosts. Returns the number left unassigned.
     */
    private int placeApart(TaskId task, int count, List<String> tags) {
        Optional<ProcessId> active = new TreeSet<>(assignments.keySet())
                .stream()
                        .filter(process -> has(process, task, AssignedTask.Type.ACTIVE))
                        .findFirst();
        if (active.isEmpty()) {
            return count;
        }
        TagSpread spread = new TagSpread(processes, tags);
        spread.use(active.get());
        return place(task, count, spread::isApart, spread::use);
    }

    /**
     * Moves a task's standbys to the processes that already have most of its state, unless its replicas would then be
     * spread less widely over the values of the client {@code tags}.
     */
    private void keepNearest(TaskId task, List<String> tags) {
        List<ProcessId> placed = loads.processes().stream()
                .filter(process -> has(process, task, AssignedTask.Type.STANDBY))
                .toList();
        List<ProcessId> nearest = loads.processes().stream()
                .filter(process -> !has(process, task, AssignedTask.Type.ACTIVE))
                .sorted(Comparator.<ProcessId>comparingLong(process -> affinity.distance(task, process))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(placed.size())
                .toList();
        if (distance(task, nearest) < distance(task, placed)
                && TagSpread.differsAsMuch(withActive(task, nearest), withActive(task, placed), tags)) {
            placed.forEach(process -> {
                assignmentOf(process).removeTask(new AssignedTask(task, AssignedTask.Type.STANDBY));
                loads.add(process, -1);
            });
            nearest.forEach(process -> assign(task, process));
        }
    }

    private long distance(TaskId task, List<ProcessId> placed) {
        return placed.stream()
                .mapToLong(process -> affinity.distance(task, process))
                .sum();
    }

    private List<KafkaStreamsState> withActive(TaskId task, List<ProcessId> standbys) {
        return loads.processes().stream()
                .filter(process -> standbys.contains(process) || has(process, task, AssignedTask.Type.ACTIVE))
                .map(this::stateOf)
                .toList();
    }

    /** Assigns up to {@code count} standbys, each to the best allowed process. Returns the number left unassigned. */
    private int place(TaskId task, int count, Predicate<ProcessId> isAllowed, Consumer<ProcessId> onPlaced) {
        int left = count;
        while (left > 0) {
            Optional<ProcessId> next = best(task, isAllowed);
            if (next.isEmpty()) {
                break;
            }
            assign(task, next.get());
            onPlaced.accept(next.get());
            left--;
        }
        return left;
    }

    /**
     * Moves standbys to less loaded processes until no move improves the balance, keeping each task's replicas spread
     * over client tag values. Prefers the standby whose move adds the least state to restore.
     *
     * @return whether any standby moved
     */
    public boolean balance() {
        MoveStandbyTaskPredicate isAllowed = TagSpread.keepingDifference(application);
        boolean hasMoved = false;
        Optional<Move> move = nextMove(isAllowed);
        while (move.isPresent()) {
            Move next = move.get();
            assignmentOf(next.from).removeTask(new AssignedTask(next.task, AssignedTask.Type.STANDBY));
            loads.add(next.from, -1);
            assign(next.task, next.to);
            hasMoved = true;
            move = nextMove(isAllowed);
        }
        return hasMoved;
    }

    private record Move(TaskId task, ProcessId from, ProcessId to) {}

    /**
     * Finds a standby whose move to another process would even out the load, or returns empty. Tries the most loaded
     * sources and the least loaded destinations first.
     */
    private Optional<Move> nextMove(MoveStandbyTaskPredicate isAllowed) {
        List<ProcessId> byLoad =
                loads.processes().stream().sorted(loads.byLoad()).toList();
        for (int busy = byLoad.size() - 1; busy > 0; busy--) {
            ProcessId from = byLoad.get(busy);
            for (ProcessId to : byLoad) {
                if (loads.compare(from, 0, to, 1) > 0) {
                    Optional<Move> move = bestMove(from, to, isAllowed);
                    if (move.isPresent()) {
                        return move;
                    }
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Move> bestMove(ProcessId from, ProcessId to, MoveStandbyTaskPredicate isAllowed) {
        return assignmentOf(from).tasks().values().stream()
                .filter(task -> task.type() == AssignedTask.Type.STANDBY)
                .map(AssignedTask::id)
                .filter(task -> !assignmentOf(to).tasks().containsKey(task))
                .filter(task -> isAllowed.canMoveStandbyTask(stateOf(from), stateOf(to), task, assignments))
                .min(Comparator.<TaskId>comparingLong(
                                task -> affinity.distance(task, to) - affinity.distance(task, from))
                        .thenComparing(Comparator.naturalOrder()))
                .map(task -> new Move(task, from, to));
    }

    private KafkaStreamsState stateOf(ProcessId process) {
        return ProcessLoads.entryOf(processes, process);
    }

    private Optional<ProcessId> best(TaskId task, Predicate<ProcessId> isAllowed) {
        return loads.processes().stream()
                .filter(process -> !assignmentOf(process).tasks().containsKey(task))
                .filter(isAllowed)
                .min(Comparator.<ProcessId>comparingLong(process -> affinity.distance(task, process))
                        .thenComparing(loads.byLoad())
                        .thenComparing(Comparator.naturalOrder()));
    }

    private void assign(TaskId task, ProcessId process) {
        assignmentOf(process).assignTask(new AssignedTask(task, AssignedTask.Type.STANDBY));
        loads.add(process, 1);
    }

    private boolean has(ProcessId process, TaskId task, AssignedTask.Type type) {
        AssignedTask assigned = assignmentOf(process).tasks().get(task);
        return assigned != null && assigned.type() == type;
    }

    private KafkaStreamsAssignment assignmentOf(ProcessId process) {
        return ProcessLoads.entryOf(assignments, process);
    }
}
