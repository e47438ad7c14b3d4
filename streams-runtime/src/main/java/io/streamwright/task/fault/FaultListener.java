package io.streamwright.task.fault;

import io.streamwright.processor.TaskId;

/** Receives each record failure, on the thread of the record's task. Must be thread-safe. */
@FunctionalInterface
public interface FaultListener {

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
