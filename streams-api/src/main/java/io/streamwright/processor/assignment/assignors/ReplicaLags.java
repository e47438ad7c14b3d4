package io.streamwright.processor.assignment.assignors;

import io.streamwright.placement.StandbyPlacement;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.KafkaStreamsState;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskInfo;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The changelog lag of each task on each process. */
final class ReplicaLags {
    /**
     * The worst rank of a candidate host for a standby, given to a process that previously had the task neither as
     * active nor as standby.
     */
    private static final long NOTHING_TO_KEEP = 3;

    private final Map<ProcessId, KafkaStreamsState> processes;
    private final Map<TaskId, TaskInfo> tasks;
    private final long acceptableLag;

    ReplicaLags(ApplicationState application) {
        this.processes = new TreeMap<>(application.kafkaStreamsStates(true));
        this.tasks = application.allTasks();
        this.acceptableLag = application.assignmentConfigs().acceptableRecoveryLag();
    }

    SortedSet<TaskId> tasksWithChangelog() {
        return tasks(StandbyPlacement::hasChangelog);
    }

    SortedSet<TaskId> tasksWithout() {
        return tasks(task -> !StandbyPlacement.hasChangelog(task));
    }

    private SortedSet<TaskId> tasks(Predicate<TaskInfo> isWanted) {
        return tasks.values().stream()
                .filter(isWanted)
                .map(TaskInfo::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the process on which each of the {@code wanted} tasks was active before the rebalance. A task is omitted
     * if that process lags by more than {@code acceptable.recovery.lag} while another is caught up.
     */
    Map<TaskId, ProcessId> homesToKeep(Set<TaskId> wanted) {
        Map<TaskId, ProcessId> homes = new TreeMap<>();
        processes.forEach((process, state) -> state.previousActiveTasks().stream()
                .filter(wanted::contains)
                .filter(task -> isCaughtUp(task, process)
                        || processes.keySet().stream().noneMatch(other -> isCaughtUp(task, other)))
                .forEach(task -> homes.putIfAbsent(task, process)));
        return homes;
    }

    /**
     * Returns the process that runs a task after this rebalance. This is {@code target} if it is caught up or the task
     * has no changelog. Otherwise it is, in order of preference, a caught-up process, the task's previous process if it
     * lags less than {@code target}, or {@code target}.
     *
     * @param target the process that should eventually run the task, in the balanced assignment
     * @param byLoad breaks ties between caught-up processes
     */
    ProcessId homeFor(TaskId task, ProcessId target, Comparator<ProcessId> byLoad) {
        if (!hasChangelog(task) || isCaughtUp(task, target)) {
            return target;
        }
        return processes.keySet().stream()
                .filter(process -> isCaughtUp(task, process))
                .min(Comparator.<ProcessId>comparingInt(process -> had(task, process) ? 0 : 1)
                        .thenComparing(byLoad)
                        .thenComparing(Comparator.naturalOrder()))
                .or(() -> processes.keySet().stream()
                        .filter(process -> had(task, process))
                        .filter(process -> distance(task, process) < distance(task, target))
                        .findFirst())
                .orElse(target);
    }

    private boolean hasChangelog(TaskId task) {
        TaskInfo info = tasks.get(task);
        return info != null && StandbyPlacement.hasChangelog(info);
    }

    private boolean had(TaskId task, ProcessId process) {
        return stateOf(process).previousActiveTasks().contains(task);
    }

    private boolean isCaughtUp(TaskId task, ProcessId process) {
        return distance(task, process) == 0;
    }

    /**
     * Returns the task's changelog lag on the process, in records, or 0 if it is within {@code
     * acceptable.recovery.lag}. For a task without changelogs, returns 0 if it was active on the process before the
     * rebalance, and 1 otherwise.
     */
    long distance(TaskId task, ProcessId process) {
        if (!hasChangelog(task)) {
            return had(task, process) ? 0 : 1;
        }
        long lag = stateOf(process).lagFor(task);
        return lag <= acceptableLag ? 0 : lag;
    }

    /**
     * Ranks a process as the host of a task's standby; lower is better. Returns 0 if it had the standby and is caught
     * up, 1 if it had the active task and is caught up, 2 if it had either but lags, and 3 otherwise.
     */
    long distanceOfStandby(TaskId task, ProcessId process) {
        boolean followed = stateOf(process).previousStandbyTasks().contains(task);
        if (isCaughtUp(task, process)) {
            return followed ? 0 : had(task, process) ? 1 : NOTHING_TO_KEEP;
        }
        return followed || had(task, process) ? 2 : NOTHING_TO_KEEP;
    }

    private KafkaStreamsState stateOf(ProcessId process) {
        KafkaStreamsState state = processes.get(process);
        if (state == null) {
            throw new IllegalArgumentException("the application has no process " + process);
        }
        return state;
    }
}
