package io.streamwright.processor.assignment;

import io.streamwright.processor.TaskId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tasks assigned to one process (KIP-924).
 *
 * <p>Not thread-safe. The assignor may modify the tasks until it returns the assignment.
 */
public class KafkaStreamsAssignment {

    private final ProcessId processId;
    private final Map<TaskId, AssignedTask> tasks;
    private final Optional<Instant> followupRebalanceDeadline;

    private KafkaStreamsAssignment(
            ProcessId processId, Map<TaskId, AssignedTask> tasks, Optional<Instant> followupRebalanceDeadline) {
        this.processId = processId;
        this.tasks = new TreeMap<>(tasks);
        this.followupRebalanceDeadline = followupRebalanceDeadline;
    }

    /**
     * Creates an assignment with a copy of the given tasks.
     *
     * @throws IllegalStateException if a task is both active and standby
     */
    public static KafkaStreamsAssignment of(ProcessId processId, Set<AssignedTask> assignment) {
        Map<TaskId, AssignedTask> tasks = new TreeMap<>();
        for (AssignedTask task : assignment) {
            AssignedTask other = tasks.put(task.id(), task);
            if (other != null) {
                throw new IllegalStateException(
                        "process " + processId + " gets task " + task.id() + " twice: " + other + " and " + task);
            }
        }
        return new KafkaStreamsAssignment(processId, tasks, Optional.empty());
    }

    /** Returns a copy that requests a follow-up rebalance at the given time, or immediately if that is in the past. */
    public KafkaStreamsAssignment withFollowupRebalance(Instant rebalanceDeadline) {
        return new KafkaStreamsAssignment(processId, tasks, Optional.of(rebalanceDeadline));
    }

    /** Returns the process id. */
    public ProcessId processId() {
        return processId;
    }

    /** Returns an unmodifiable view of the assigned tasks, sorted by id. */
    public Map<TaskId, AssignedTask> tasks() {
        return Collections.unmodifiableMap(tasks);
    }

    /** Adds a task, replacing any active or standby task with the same id. */
    public void assignTask(AssignedTask newTask) {
        tasks.put(newTask.id(), newTask);
    }

    /** Removes a task by its id, whatever its type; nothing happens if it is not there. */
    public void removeTask(AssignedTask removeTask) {
        tasks.remove(removeTask.id());
    }

    /** Returns the time of the requested follow-up rebalance, if any. */
    public Optional<Instant> followupRebalanceDeadline() {
        return followupRebalanceDeadline;
    }

    @Override
    public String toString() {
        return "KafkaStreamsAssignment{process=" + processId + " tasks=" + tasks.values()
                + followupRebalanceDeadline
                        .map(deadline -> " followup=" + deadline)
                        .orElse("") + "}";
    }

    /** A task id with its type, active or standby. */
    public static class AssignedTask {

        private final TaskId id;
        private final Type type;

        /** Creates an assigned task. */
        public AssignedTask(TaskId id, Type type) {
            this.id = id;
            this.type = type;
        }

        /** Returns the task id. */
        public TaskId id() {
            return id;
        }

        /** Returns whether the task is active or standby. */
        public Type type() {
            return type;
        }

        @Override
        public int hashCode() {
            return Objects.hash(id, type);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other || (other instanceof AssignedTask that && id.equals(that.id) && type == that.type);
        }

        /** Returns the task id and type, for example {@code 0_3 ACTIVE}. */
        @Override
        public String toString() {
            return id + " " + type;
        }

        /** The role in which a task is assigned. */
        public enum Type {
            /** The task processes input. */
            ACTIVE,
            /** The task replicates state from the changelogs, for fast failover. */
            STANDBY
        }
    }
}
