package io.streamwright.examples.ledger;

import java.util.concurrent.TimeUnit;

/** Limits a writer to a number of records per second. Confined to the writing thread. */
final class Pace {
    static final long UNLIMITED = 0;

    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final long perSecond;
    private final long startNanos = System.nanoTime();
    private long written;

    Pace(long perSecond) {
        this.perSecond = perSecond;
    }

    /** Returns how many records the writer is behind its rate; zero if it is unlimited. */
    long overdue() {
        long due = (long) ((double) (System.nanoTime() - startNanos) / NANOS_PER_SECOND * perSecond);
        return Math.max(0, due - written);
    }

    /** Counts written records, and sleeps as long as needed to stay within the rate. */
    void wrote(long count) throws InterruptedException {
        written += count;
        if (perSecond != UNLIMITED) {
            double dueNanos = (double) written / perSecond * NANOS_PER_SECOND;
            TimeUnit.NANOSECONDS.sleep((long) dueNanos - (System.nanoTime() - startNanos));
        }
    }
}
