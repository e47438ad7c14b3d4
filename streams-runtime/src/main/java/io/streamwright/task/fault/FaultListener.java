package io.streamwright.task.fault;

import io.streamwright.processor.TaskId;

/** Is told of each record that failed, on the thread of its task. Must be thread-safe. */
@FunctionalInterface
public interface FaultListener {

    FaultListener NONE = (task, kind, location, error, attempt, fate) -> {};

    /**
     * Called once the record's fate is decided.
     *
     * @param location the record's topic, partition and offset, and the operator
     */
    void recordFailed(TaskId task, FaultKind kind, String location, Exception error, int attempt, Fate fate);

    /** What happens to a failed record. */
    enum Fate {
        SKIPPED,
        DEAD_LETTERED,
        RETRIED,
        FAILS_TASK
    }
}
