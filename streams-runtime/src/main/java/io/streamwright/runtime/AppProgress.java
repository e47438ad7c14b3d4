package io.streamwright.runtime;

import io.streamwright.WaitingWindows;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.TaskId;
import java.util.Map;

/**
 * A snapshot of an instance's processing progress. Counts are totals since it started.
 *
 * @param records the records processed, including aborted and reprocessed ones
 * @param transactions the committed transactions
 * @param aborts the aborted transactions
 * @param droppedRecords the records skipped by exception handlers, or dropped by operators as late or incomplete,
 *     including aborted and reprocessed ones
 * @param errors the transaction errors by category; categories without errors are absent
 * @param lagRecords the unprocessed offsets of input and repartition topics, including transaction markers
 * @param waiting the windows waiting for event time to advance, by task; tasks without any are absent
 * @param caughtUp whether all input is processed and committed
 */
public record AppProgress(
        long records,
        long transactions,
        long aborts,
        long droppedRecords,
        Map<ErrorCategory, Long> errors,
        long lagRecords,
        Map<TaskId, WaitingWindows> waiting,
        boolean caughtUp) {

    /** The progress of an application that has done no work yet. */
    public static final AppProgress NONE = new AppProgress(0, 0, 0, 0, Map.of(), 0, Map.of(), false);

    public AppProgress {
        errors = Map.copyOf(errors);
        waiting = Map.copyOf(waiting);
    }
}
