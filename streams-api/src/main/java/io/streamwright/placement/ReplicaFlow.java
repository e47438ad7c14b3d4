package io.streamwright.placement;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ProcessId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Reassigns task replicas by solving a minimum-cost flow, preserving each process's replica count.
 *
 * <p>Each replica is one unit of flow from the source through its task and an eligible process to the sink. A process's
 * capacity is its current replica count. Balancing by sub-topology inserts a node for each sub-topology and process,
 * which admits the process's proportional share for free. Excess flow, which standby constraints can force, costs more
 * than all other costs combined.
 *
 * <p>Ties favour fewer moves, and moves to processes that previously hosted the task: costs are scaled up so that their
 * low-order part can count moves.
 */
final class ReplicaFlow {
    /** The cost of placing one replica on a process. */
    @FunctionalInterface
    interface Cost {
        long of(TaskId task, ProcessId process);
    }

    private final SortedMap<TaskId, Set<ProcessId>> replicas;
    private final SortedSet<ProcessId> processes;
    private final BiPredicate<TaskId, ProcessId> isAllowed;
    private final Cost cost;
    private final BiPredicate<TaskId, ProcessId> knewBefore;
    private final int units;

    /**
     * Creates a solver that reassigns task replicas among {@code processes} at the lowest total {@code cost}.
     *
     * @param replicas the current hosts of each task's replicas
     * @param isAllowed whether a replica may move to a process that is not a current host
     * @param knewBefore whether a process previously hosted a task and may still have its state
     */
    ReplicaFlow(
            Map<TaskId, Set<ProcessId>> replicas,
            Set<ProcessId> processes,
            BiPredicate<TaskId, ProcessId> isAllowed,
            Cost cost,
            BiPredicate<TaskId, ProcessId> knewBefore) {
        this.replicas = new TreeMap<>(replicas);
        this.processes = new TreeSet<>(processes);
        this.isAllowed = isAllowed;
        this.cost = cost;
        this.knewBefore = knewBefore;
        this.units = replicas.values().stream().mapToInt(Set::size).sum();
    }

    /**
     * Returns the optimal hosts of each task's replicas.
     *
     * @param balanced whether to spread each sub-topology in proportion to the processes' replica counts
     */
    Map<TaskId, Set<ProcessId>> solve(boolean balanced) {
        MinCostFlow network = new MinCostFlow();
        int source = network.addNode();
        int sink = network.addNode();
        Map<ProcessId, Integer> exits = new TreeMap<>();
        for (ProcessId process : processes) {
            int node = network.addNode();
            network.addEdge(node, sink, countOf(process), 0);
            exits.put(process, node);
        }
        Map<TaskId, Map<ProcessId, Long>> costs = costs();
        long tooMuch = costs.values().stream()
                                .flatMap(row -> row.values().stream())
                                .mapToLong(Long::longValue)
                                .max()
                                .orElse(0)
                        * units
                + 1;
        Map<TaskId, Map<ProcessId, MinCostFlow.Edge>> edges = new TreeMap<>();
        Map<Integer, Map<ProcessId, Integer>> entries = new TreeMap<>();
        replicas.forEach((task, homes) -> {
            int node = network.addNode();
            network.addEdge(source, node, homes.size(), 0);
            Map<ProcessId, Integer> targets = balanced
                    ? entries.computeIfAbsent(task.subtopology(), part -> sharesOf(part, network, exits, tooMuch))
                    : exits;
            Map<ProcessId, MinCostFlow.Edge> row = new LinkedHashMap<>();
            costs.getOrDefault(task, Map.of())
                    .forEach((process, value) ->
                            row.put(process, network.addEdge(node, ProcessLoads.entryOf(targets, process), 1, value)));
            edges.put(task, row);
        });
        int sent = network.send(source, sink);
        if (sent != units) {
            throw new IllegalStateException("of replicas=" + units + " only sent=" + sent + " have a process");
        }
        Map<TaskId, Set<ProcessId>> solution = new TreeMap<>();
        edges.forEach((task, row) -> row.forEach((process, edge) -> {
            if (edge.flow() == 1) {
                solution.computeIfAbsent(task, _ -> new TreeSet<>()).add(process);
            }
        }));
        return solution;
    }

    /**
     * Returns the cost of placing each task on each eligible process, for the edges of the flow network. Each cost is
     * relative to the task's cheapest process, and is multiplied so that the small penalty added for moving a task only
     * breaks ties.
     */
    private Map<TaskId, Map<ProcessId, Long>> costs() {
        Map<TaskId, Map<ProcessId, Long>> costs = new TreeMap<>();
        replicas.forEach((task, homes) -> {
            Map<ProcessId, Long> row = new TreeMap<>();
            for (ProcessId process : processes) {
                if (homes.contains(process) || isAllowed.test(task, process)) {
                    row.put(process, cost.of(task, process));
                }
            }
            long cheapest =
                    row.values().stream().mapToLong(Long::longValue).min().orElse(0);
            row.replaceAll((process, value) -> (value - cheapest) * (2L * units + 1) + movesOf(task, process));
            costs.put(task, row);
        });
        return costs;
    }

    private int movesOf(TaskId task, ProcessId process) {
        if (replicas.getOrDefault(task, Set.of()).contains(process)) {
            return 0;
        }
        return knewBefore.test(task, process) ? 1 : 2;
    }

    /**
     * Adds a node for each process to the flow network, to spread a sub-topology's replicas evenly, and returns these
     * nodes. A process takes its proportional share of the replicas, rounded up, at no cost.
     *
     * @param exits each process's existing node, which leads to the sink
     * @param tooMuch the cost of each replica beyond the share
     */
    private Map<ProcessId, Integer> sharesOf(
            int subtopology, MinCostFlow network, Map<ProcessId, Integer> exits, long tooMuch) {
        int size = replicas.entrySet().stream()
                .filter(entry -> entry.getKey().subtopology() == subtopology)
                .mapToInt(entry -> entry.getValue().size())
                .sum();
        Map<ProcessId, Integer> entries = new TreeMap<>();
        exits.forEach((process, exit) -> {
            int node = network.addNode();
            long share = ((long) countOf(process) * size + units - 1) / units;
            network.addEdge(node, exit, Math.toIntExact(share), 0);
            network.addEdge(node, exit, size, tooMuch);
            entries.put(process, node);
        });
        return entries;
    }

    private int countOf(ProcessId process) {
        return (int) replicas.values().stream()
                .filter(homes -> homes.contains(process))
                .count();
    }
}
