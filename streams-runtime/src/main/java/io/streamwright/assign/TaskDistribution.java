package io.streamwright.assign;

import com.google.common.collect.Sets;
import io.streamwright.errors.TaskAssignmentException;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.processor.assignment.KafkaStreamsAssignment;
import io.streamwright.processor.assignment.KafkaStreamsAssignment.AssignedTask;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignmentUtils;
import io.streamwright.processor.assignment.TaskAssignor;
import io.streamwright.processor.assignment.TaskAssignor.AssignmentError;
import io.streamwright.processor.assignment.TaskAssignor.TaskAssignment;
import io.streamwright.processor.assignment.TaskInfo;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An assignor's result with the outcome of its validation (KIP-924).
 *
 * <p>An invalid result is kept so that the assignor can be notified before it is rejected.
 *
 * @param followUp the earliest follow-up rebalance that the assignor requested, if any
 * @param error the validation error to pass to {@link TaskAssignor#onAssignmentComputed}. It is {@code NONE} if the
 *     only defect is an unassigned task, for which there is no error code, although such an assignment is still
 *     rejected
 * @param fault why the assignment is invalid or incomplete, if it is
 */
public record TaskDistribution(
        SortedMap<ProcessId, ProcessTasks> shares,
        Optional<Instant> followUp,
        AssignmentError error,
        Optional<String> fault) {
    /**
     * Runs a configured assignor over all tasks and processes, and validates the result.
     *
     * @throws TaskAssignmentException if the assignor throws, returns null or lists a process twice
     * @throws IllegalArgumentException if {@code processes} is empty or has duplicates
     */
    public static TaskDistribution of(
            TaskAssignor assignor,
            AssignmentConfigs configs,
            Map<TaskId, TaskInfo> tasks,
            Collection<ProcessDescription> processes) {
        ApplicationState application = new DescribedApplication(tasks, processes, configs);
        TaskAssignment result = ask(assignor, application);
        AssignmentError error = TaskAssignmentUtils.validateTaskAssignment(application, result);
        SortedMap<ProcessId, ProcessTasks> shares = new TreeMap<>();
        for (KafkaStreamsAssignment assignment : result.assignment()) {
            ProcessTasks share = new ProcessTasks(
                    ids(assignment, AssignedTask.Type.ACTIVE), ids(assignment, AssignedTask.Type.STANDBY));
            ProcessTasks other = shares.put(assignment.processId(), share);
            if (other != null) {
                throw new TaskAssignmentException(
                        nameOf(assignor) + " assigns tasks to process " + assignment.processId() + " twice: " + other
                                + " and " + share + "; return one assignment for each process");
            }
        }
        return new TaskDistribution(
                Collections.unmodifiableSortedMap(shares),
                result.assignment().stream()
                        .flatMap(assignment -> assignment.followupRebalanceDeadline().stream())
                        .min(Instant::compareTo),
                error,
                fault(application, result, error).map(fault -> nameOf(assignor) + " " + fault));
    }

    private static TaskAssignment ask(TaskAssignor assignor, ApplicationState application) {
        @Nullable TaskAssignment result;
        try {
            result = assignor.assign(application);
        } catch (Throwable e) { // including checked exceptions, which other JVM languages do not declare
            throw new TaskAssignmentException(nameOf(assignor) + " failed: " + e, e);
        }
        if (result == null) {
            throw new TaskAssignmentException(nameOf(assignor) + " returned null instead of an assignment");
        }
        return result;
    }

    static String nameOf(TaskAssignor assignor) {
        return "task assignor " + assignor.getClass().getName();
    }

    /** Describes why an assignment is invalid, naming the tasks and processes involved. */
    private static Optional<String> fault(ApplicationState application, TaskAssignment result, AssignmentError error) {
        return switch (error) {
            case NONE -> missing(application, result);
            case UNKNOWN_TASK_ID ->
                Optional.of(fault(error, unknownTasks(application, result)) + ": the application has no such tasks");
            case ACTIVE_TASK_ASSIGNED_MULTIPLE_TIMES ->
                Optional.of(fault(error, repeated(result)) + ": each can be active on one process only");
            case INVALID_STANDBY_TASK ->
                Optional.of(fault(error, statelessStandbys(application, result))
                        + ": these tasks have no stores that a standby could follow");
            case MISSING_PROCESS_ID ->
                Optional.of(fault(error, Set.of()) + " processes="
                        + Sets.difference(processes(application), processes(result))
                        + ": each needs an assignment, even one without tasks");
            case UNKNOWN_PROCESS_ID -> {
                Set<ProcessId> unknown = Sets.difference(processes(result), processes(application));
                yield Optional.of(fault(error, tasksOf(result, unknown)) + " processes=" + unknown
                        + ": the application has no such processes");
            }
        };
    }

    private static String fault(AssignmentError error, Set<TaskId> tasks) {
        return "returned an invalid assignment, error=" + error + " tasks=" + tasks;
    }

    private static Optional<String> missing(ApplicationState application, TaskAssignment result) {
        SortedSet<TaskId> missing = new TreeSet<>(application.allTasks().keySet());
        result.assignment().forEach(assignment -> missing.removeAll(ids(assignment, AssignedTask.Type.ACTIVE)));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("left tasks=" + missing + " without a process: each must be active on one");
    }

    private static Set<TaskId> unknownTasks(ApplicationState application, TaskAssignment result) {
        return Sets.difference(
                tasksOf(result, processes(result)), application.allTasks().keySet());
    }

    private static Set<TaskId> repeated(TaskAssignment result) {
        Set<TaskId> seen = new TreeSet<>();
        Set<TaskId> repeated = new TreeSet<>();
        result.assignment().stream()
                .flatMap(assignment -> ids(assignment, AssignedTask.Type.ACTIVE).stream())
                .filter(task -> !seen.add(task))
                .forEach(repeated::add);
        return repeated;
    }

    private static Set<TaskId> statelessStandbys(ApplicationState application, TaskAssignment result) {
        Set<TaskId> standbys = new TreeSet<>();
        result.assignment().forEach(assignment -> standbys.addAll(ids(assignment, AssignedTask.Type.STANDBY)));
        application.allTasks().forEach((id, task) -> {
            if (task.isStateful()) {
                standbys.remove(id);
            }
        });
        return standbys;
    }

    private static Set<TaskId> tasksOf(TaskAssignment result, Set<ProcessId> processes) {
        Set<TaskId> tasks = new TreeSet<>();
        result.assignment().stream()
                .filter(assignment -> processes.contains(assignment.processId()))
                .forEach(assignment -> tasks.addAll(assignment.tasks().keySet()));
        return tasks;
    }

    private static Set<ProcessId> processes(ApplicationState application) {
        return application.kafkaStreamsStates(false).keySet();
    }

    private static Set<ProcessId> processes(TaskAssignment result) {
        Set<ProcessId> processes = new TreeSet<>();
        result.assignment().forEach(assignment -> processes.add(assignment.processId()));
        return processes;
    }

    private static SortedSet<TaskId> ids(KafkaStreamsAssignment assignment, AssignedTask.Type type) {
        SortedSet<TaskId> ids = new TreeSet<>();
        for (AssignedTask task : assignment.tasks().values()) {
            if (task.type() == type) {
                ids.add(task.id());
            }
        }
        return ids;
    }

    /** Returns whether the assignment passed validation and makes every task active on some process. */
    public boolean isComplete() {
        return fault.isEmpty();
    }

    /**
     * Returns the tasks of each process.
     *
     * @throws TaskAssignmentException if the assignment is invalid or incomplete
     */
    @Override
    public SortedMap<ProcessId, ProcessTasks> shares() {
        requireComplete();
        return shares;
    }

    /** Throws {@link TaskAssignmentException} if the assignment is invalid or leaves a task unassigned. */
    public void requireComplete() {
        fault.ifPresent(message -> {
            throw new TaskAssignmentException(message);
        });
    }
}
