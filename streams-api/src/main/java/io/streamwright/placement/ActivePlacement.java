package io.streamwright.placement;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ProcessId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Assigns active tasks to processes, keeping them in place where possible and balancing with the fewest moves.
 *
 * <p>An assignment is balanced if {@code tasks(p) / workers(p) <= (tasks(q) + 1) / workers(q)} for all processes p and
 * q. This minimizes the maximum load. Not thread-safe.
 */
public final class ActivePlacement {
    private final ProcessLoads loads;
    private final Affinity affinity;
    private final Map<ProcessId, NavigableSet<TaskId>> tasksOf = new TreeMap<>();
    private final Map<TaskId, ProcessId> homes = new TreeMap<>();

    /**
     * Creates an assignment of active tasks that has no tasks yet.
     *
     * @param loads the task count of each process, which is updated as tasks are assigned
     * @param affinity measures how much of a task's state a process would have to restore
     */
    public ActivePlacement(ProcessLoads loads, Affinity affinity) {
        this.loads = loads;
        this.affinity = affinity;
        loads.processes().forEach(process -> tasksOf.put(process, new TreeSet<>()));
    }

    /**
     * Assigns a task that is not yet assigned to the given process, typically the one that ran it before the rebalance.
     */
    public void keep(TaskId task, ProcessId process) {
        homes.put(task, process);
        tasksOf(process).add(task);
        loads.add(process, 1);
    }

    /**
     * Assigns each task to the process that has the least of its state to restore, by {@link Affinity#distance}. Ties
     * go to the least loaded process, then to the one with the fewest tasks of the same sub-topology.
     */
    public void place(Collection<TaskId> tasks) {
        for (TaskId task : new TreeSet<>(tasks)) {
            ProcessId best = loads.processes().stream()
                    .min(Comparator.<ProcessId>comparingLong(process -> affinity.distance(task, process))
                            .thenComparing(loads.byLoad())
                            .thenComparingInt(process -> alike(task, process))
                            .thenComparing(Comparator.naturalOrder()))
                    .orElseThrow();
            keep(task, best);
        }
    }

    /** Moves the given tasks from the most to the least loaded processes until no move improves the balance. */
    public void balance(Collection<TaskId> movable) {
        NavigableSet<TaskId> allowed = new TreeSet<>(movable);
        while (true) {
            List<ProcessId> idlest = idlest();
            List<ProcessId> busiest = busiest(allowed);
            if (busiest.isEmpty() || loads.compare(busiest.getFirst(), 0, idlest.getFirst(), 1) <= 0) {
                return;
            }
            Move move = busiest.stream()
                    .flatMap(from -> tasksOf(from).stream()
                            .filter(allowed::contains)
                            .flatMap(task -> idlest.stream().map(to -> new Move(task, from, to))))
                    .min(Comparator.<Move>comparingLong(this::loss)
                            .thenComparingLong(candidate -> affinity.distance(candidate.task, candidate.to))
                            .thenComparingInt(candidate ->
                                    alike(candidate.task, candidate.to) - alike(candidate.task, candidate.from))
                            .thenComparing(Move::task)
                            .thenComparing(Move::to))
                    .orElseThrow();
            tasksOf(move.from).remove(move.task);
            loads.add(move.from, -1);
            keep(move.task, move.to);
        }
    }

    private record Move(TaskId task, ProcessId from, ProcessId to) {}

    /**
     * Returns how much more of the task's state the move's destination process would have to restore than its source,
     * by {@link Affinity#distance}.
     */
    private long loss(Move move) {
        return affinity.distance(move.task, move.to) - affinity.distance(move.task, move.from);
    }

    /** Returns the processes that would have the lowest load after receiving one more task. */
    private List<ProcessId> idlest() {
        ProcessId least = loads.processes().stream()
                .min((a, b) -> loads.compare(a, 1, b, 1))
                .orElseThrow();
        return loads.processes().stream()
                .filter(process -> loads.compare(process, 1, least, 1) == 0)
                .toList();
    }

    /**
     * Returns the most loaded processes among those that host one of the {@code allowed} tasks, which are the tasks
     * that may move.
     */
    private List<ProcessId> busiest(NavigableSet<TaskId> allowed) {
        List<ProcessId> candidates = loads.processes().stream()
                .filter(process -> !Collections.disjoint(tasksOf(process), allowed))
                .toList();
        return candidates.stream()
                .filter(process -> candidates.stream().allMatch(other -> loads.compare(process, 0, other, 0) >= 0))
                .toList();
    }

    /** Returns how many tasks of {@code task}'s sub-topology are assigned to the process. */
    private int alike(TaskId task, ProcessId process) {
        return tasksOf(process)
                .subSet(
                        new TaskId(task.subtopology(), Integer.MIN_VALUE),
                        new TaskId(task.subtopology() + 1, Integer.MIN_VALUE))
                .size();
    }

    private NavigableSet<TaskId> tasksOf(ProcessId process) {
        return ProcessLoads.entryOf(tasksOf, process);
    }

    /** Returns the process that each active task is assigned to, sorted by task id. */
    public Map<TaskId, ProcessId> homes() {
        return Collections.unmodifiableMap(homes);
    }
}
