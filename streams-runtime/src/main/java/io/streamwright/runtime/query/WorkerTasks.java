package io.streamwright.runtime.query;

import io.streamwright.assign.TaskSpec;
import java.util.List;
import java.util.Set;

/** A worker's name and its assigned tasks. */
public record WorkerTasks(String name, List<TaskSpec> tasks, Set<String> transactionalIds) {
    public WorkerTasks {
        tasks = List.copyOf(tasks);
        transactionalIds = Set.copyOf(transactionalIds);
    }
}
