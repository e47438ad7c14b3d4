package io.streamwright.metrics;

import io.streamwright.WaitingWindows;
import java.util.Optional;

/**
 * The values that a task's metrics show until its next report.
 *
 * @param commitMs the summed latency of all commits
 * @param streamTimeMs in epoch milliseconds; negative if unknown
 * @param watermarkMs the event time up to which upstream tasks have written the task's input; negative if unknown
 */
public record TaskReading(
        TaskCounters counters,
        long commitMs,
        long streamTimeMs,
        long watermarkMs,
        Optional<WaitingWindows> waiting,
        int openIterators,
        boolean isRestoring) {
    static final TaskReading NONE = new TaskReading(TaskCounters.NONE, 0, -1, -1, Optional.empty(), 0, false);
}
