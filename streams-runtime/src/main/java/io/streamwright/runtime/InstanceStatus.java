package io.streamwright.runtime;

import io.streamwright.processor.TaskId;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of an instance's health, tasks and recent errors.
 *
 * @param timeMs when it was taken, in epoch milliseconds
 * @param state the name of the instance's {@code StreamsApp.State}
 * @param liveness fails once the instance has stopped or is stopping because of an error, so that only a restart helps
 * @param readiness also fails while the instance starts, restores, waits for assigned tasks, or closes, and while
 *     a task has had work and no commit for too long. It fails for good once the application is {@linkplain ApplicationRole retired}
 * @param tasks the local tasks in id order, after the global stores' if there are any
 * @param errors the most recent errors, oldest first
 */
public record InstanceStatus(
        String applicationId,
        long timeMs,
        String state,
        Health liveness,
        Health readiness,
        List<TaskReport> tasks,
        List<ErrorEvent> errors) {

    public InstanceStatus {
        tasks = List.copyOf(tasks);
        errors = List.copyOf(errors);
    }

    /** Returns the report on a task; empty if the task is not on this instance. */
    public Optional<TaskReport> task(TaskId id) {
        return tasks.stream().filter(task -> task.id().equals(id)).findFirst();
    }

    /**
     * The result of a health check.
     *
     * @param reason why it passes or fails, in one sentence without record contents, exception messages or settings
     */
    public record Health(boolean ok, String reason) {}
}
