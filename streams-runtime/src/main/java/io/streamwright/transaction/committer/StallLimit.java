package io.streamwright.transaction.committer;

import com.google.common.primitives.Longs;
import java.time.Duration;

/**
 * The time without an acknowledgement after which partitions count as stalled. It follows the slowest recent
 * transactions, because on a cluster that is merely slow, setting tasks apart only adds work.
 *
 * <p>Thread-safe: one lock.
 */
final class StallLimit {
    static final long MIN_MS = 500;

    private static final long FIRST_MS = 2_000;
    private static final int MARGIN = 3;
    private static final int MAX_DOUBLINGS = 16;

    /** The limit falls by a sixteenth with each fast transaction. */
    private static final int DECAY = 16;

    private final long maxMs;
    private long limitMs;

    StallLimit(Duration transactionTimeout) {
        this.maxMs = transactionTimeout.toMillis() / MARGIN;
        this.limitMs = Math.min(FIRST_MS, maxMs);
    }

    /**
     * Returns the limit for commits that have already been given up {@code stalls} times. It doubles each time, so it
     * soon exceeds the transaction timeout, and no commit moves from lane to lane for ever.
     */
    synchronized long msAfter(int stalls) {
        return limitMs << Math.min(stalls, MAX_DOUBLINGS);
    }

    /** Notes how long a transaction has waited for its acknowledgements. */
    synchronized void acknowledgedAfter(long waitedMs) {
        limitMs = Math.min(maxMs, Longs.max(MIN_MS, MARGIN * waitedMs, limitMs - limitMs / DECAY));
    }
}
