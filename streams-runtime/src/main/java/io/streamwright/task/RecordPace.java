package io.streamwright.task;

/**
 * Tells from the length of a task's turns whether its records are slow, without timing single records.
 *
 * <p>Confined to the task's thread. Times are milliseconds of a monotonic clock.
 */
final class RecordPace {

    /** How long records must have taken a millisecond or more each. A pause of the JVM is usually shorter. */
    private static final long MIN_SLOW_MS = 500;

    /** Beyond this, older turns are given half their weight. */
    private static final long MAX_SLOW_MS = 20_000;

    private long seenMs;
    private long seenRecords;
    private long slowMs;
    private long slowRecords;

    /** Takes the total length of the turns that have processed records, and the number of those records. */
    void update(long totalMs, long totalRecords) {
        long elapsedMs = totalMs - seenMs;
        long records = totalRecords - seenRecords;
        seenMs = totalMs;
        seenRecords = totalRecords;
        if (elapsedMs < records) {
            slowMs = 0;
            slowRecords = 0;
        } else if (records > 0) {
            int weight = slowMs > MAX_SLOW_MS ? 2 : 1;
            slowMs = slowMs / weight + elapsedMs;
            slowRecords = slowRecords / weight + records;
        }
    }

    /** Returns the average time for a record if records are slow, and otherwise 0. */
    long slowRecordMs() {
        return slowMs < MIN_SLOW_MS ? 0 : slowMs / slowRecords;
    }
}
