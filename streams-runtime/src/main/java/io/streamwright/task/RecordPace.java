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

    private long lastRecordMs = Long.MIN_VALUE;
    private long slowMs;
    private long slowRecords;

    void turnEnded(long startMs, long endMs, long records) {
        if (records == 0) {
            return;
        }
        lastRecordMs = endMs;
        if (endMs - startMs < records) {
            slowMs = 0;
            slowRecords = 0;
            return;
        }
        if (slowMs > MAX_SLOW_MS) {
            slowMs /= 2;
            slowRecords /= 2;
        }
        slowMs += endMs - startMs;
        slowRecords += records;
    }

    /** Returns {@link Long#MIN_VALUE} before the first record. */
    long lastRecordMs() {
        return lastRecordMs;
    }

    /** Returns the average time for a record if records are slow, and otherwise 0. */
    long slowRecordMs() {
        return slowMs < MIN_SLOW_MS ? 0 : slowMs / slowRecords;
    }
}
