package io.streamwright.runtime.query;

import io.streamwright.assign.TaskSpec;
import java.util.List;

/** A worker's name and its assigned tasks. */
public record WorkerTasks(String name, List<TaskSpec> tasks) {
    public WorkerTasks {
        tasks = List.copyOf(tasks);
    }
}
