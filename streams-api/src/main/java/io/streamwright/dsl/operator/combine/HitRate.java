package io.streamwright.dsl.operator.combine;

/**
 * Suspends combining while keys rarely repeat. After a sample of records that saved less than a fifth of the writes, 64
 * times as many records are passed on singly, and then the next sample begins.
 *
 * <p>Confined to the task's thread.
 */
final class HitRate {
    private static final int MIN_SAMPLE_RECORDS = 4_096;
    private static final int SKIPPED_PER_SAMPLED = 64;
    private static final double MAX_WRITES_PER_RECORD = 0.8;

    private long records;
    private long writes;
    private long toSkip;

    /** Returns whether the next record is to be passed on singly. */
    boolean skipsNext() {
        if (toSkip == 0) {
            return false;
        }
        toSkip--;
        return true;
    }

    void combined(long recordCount, int partialCount) {
        records += recordCount;
        writes += partialCount;
        if (records >= MIN_SAMPLE_RECORDS) {
            toSkip = writes > MAX_WRITES_PER_RECORD * records ? SKIPPED_PER_SAMPLED * records : 0;
            records = 0;
            writes = 0;
        }
    }
}
