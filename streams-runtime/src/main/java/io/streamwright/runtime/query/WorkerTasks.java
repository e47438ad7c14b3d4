package io.streamwright.runtime.query;

import io.streamwright.assign.PlannedTask;
import java.util.List;

/** A worker's name and its assigned tasks. */
public record WorkerTasks(String name, List<PlannedTask> tasks) {
    public WorkerTasks {
        tasks = List.copyOf(tasks);
    }
}
