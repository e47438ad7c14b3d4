package io.streamwright.transaction.committer;

import java.util.Arrays;

/**
 * Estimates how long a committer takes to append records, which includes their compression and the producer's interceptors. It takes
 * the lower quartile of the latest samples, so that a first lookup, a garbage collection or a wait for a core or the brokers does not count.
 *
 * <p>Thread-safe: one lock, which is taken once for each chunk.
 */
final class AppendCost {
    private static final int SAMPLES = 32;
    private static final int MIN_SAMPLES = 16;

    /** A sample ends with so many records or so much time. The first records for a partition cost more, so it must not be smaller. */
    private static final int SAMPLE_RECORDS = 256;

    private static final long SAMPLE_NANOS = 20_000_000;

    /** What a record is assumed to take at most, until that is measured. */
    private static final long FIRST_GUESS_NANOS = 250_000;

    private final long[] samples = new long[SAMPLES];
    private long count;
    private long openRecords;
    private long openNanos;

    // Volatile: written under the lock, and read by the workers without it.
    private volatile long nanosPerRecord;

    synchronized void appended(int records, long nanos) {
        openRecords += records;
        openNanos += nanos;
        if (openRecords >= SAMPLE_RECORDS || (openRecords > 0 && openNanos >= SAMPLE_NANOS)) {
            samples[(int) (count++ % SAMPLES)] = openNanos / openRecords;
            openRecords = 0;
            openNanos = 0;
            if (count >= MIN_SAMPLES) {
                long[] sorted = Arrays.copyOf(samples, (int) Math.min(count, SAMPLES));
                Arrays.sort(sorted);
                nanosPerRecord = sorted[sorted.length / 4];
            }
        }
    }

    /** Returns the expected time, which is 0 before the first samples. */
    long nanosOf(long records) {
        return records * nanosPerRecord;
    }

    /** Returns the expected time, or a pessimistic guess before the first samples. */
    synchronized long cautiousNanosOf(long records) {
        return count < MIN_SAMPLES ? records * FIRST_GUESS_NANOS : nanosOf(records);
    }
}
