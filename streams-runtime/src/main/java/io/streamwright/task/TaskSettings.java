package io.streamwright.task;

import io.streamwright.processor.TimestampExtractor;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.time.TimeSettings;

/**
 * The limits and defaults of a task.
 *
 * @param commitIntervalMs the age at which a transaction is due to commit
 * @param transactionTimeoutMs the age at which the log aborts a transaction
 * @param uncommittedMaxBytes the size of uncommitted store writes that forces an early commit; negative for no limit
 * @param maxIdleMs value of {@code max.task.idle.ms}
 * @param maxBufferedRecords the number of queued records at which a partition is paused
 * @param stateMemoryMaxBytes the process's budget for committed state on the heap
 * @param defaultExtractor used by sources without their own timestamp extractor
 * @param skipsWholeRecords whether {@code errors.skip.scope} is {@code record}
 * @param time the event-time settings
 */
public record TaskSettings(
        long commitIntervalMs,
        long transactionTimeoutMs,
        long uncommittedMaxBytes,

        long maxIdleMs,
        int maxBufferedRecords,
        long stateMemoryMaxBytes,
        TimestampExtractor defaultExtractor,
        RecordHandlers handlers,
        boolean skipsWholeRecords,
        TimeSettings time) {

    /** Returns these settings with the limit on uncommitted store writes divided by the number of {@code tasks}. */
    public TaskSettings sharedBy(int tasks) {
        int shares = Math.max(1, tasks);
        return new TaskSettings(
                commitIntervalMs,
                transactionTimeoutMs,
                uncommittedMaxBytes < 0 ? uncommittedMaxBytes : uncommittedMaxBytes / shares,
                maxIdleMs,
                maxBufferedRecords,
                stateMemoryMaxBytes,
                defaultExtractor,
                handlers,
                skipsWholeRecords,
                time);
    }

    public TaskSettings with(RecordHandlers newHandlers) {
        return new TaskSettings(
                commitIntervalMs,
                transactionTimeoutMs,
                uncommittedMaxBytes,
                maxIdleMs,
                maxBufferedRecords,
                stateMemoryMaxBytes,
                defaultExtractor,
                newHandlers,
                skipsWholeRecords,
                time);
    }
}
