package io.streamwright.placement;

import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.ProcessId;

/** Ranks processes by how much of a task's state they already have. Must have no side effects. */
@FunctionalInterface
public interface Affinity {

    /** Returns 0 if the process can run the task immediately, and a higher value the more state it lacks. */
    long distance(TaskId task, ProcessId process);
}
