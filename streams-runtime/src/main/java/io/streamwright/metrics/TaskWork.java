package io.streamwright.metrics;

/**
 * The work that a task has done since it was created, by which its worker accounts for its time.
 *
 * @param punctuateNanos the estimated total duration of the punctuations
 */
public record TaskWork(
        long records, long punctuations, long punctuateNanos, long restoredRecords, long restoredBatches) {
    public static final TaskWork NONE = new TaskWork(0, 0, 0, 0, 0);

    public TaskWork minus(TaskWork earlier) {
        return new TaskWork(
                records - earlier.records,
                punctuations - earlier.punctuations,
                punctuateNanos - earlier.punctuateNanos,
                restoredRecords - earlier.restoredRecords,
                restoredBatches - earlier.restoredBatches);
    }
}
