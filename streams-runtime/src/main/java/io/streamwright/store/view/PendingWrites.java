package io.streamwright.store.view;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Owner;
import io.streamwright.store.committed.KeyBytes;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Lets a query wait until a task's earlier writes to the entries that it reads are committed or rolled back. Programs
 * for Kafka Streams expect to find a write as soon as they have seen any effect of its record.
 *
 * <p>Transactions are numbered from 1. A hash table without keys holds the last one that wrote each key and each store,
 * so a collision causes a needless wait, but never a missed one.
 *
 * <p>Thread-safe. Only the worker writes the table, without a lock: a thread that has learned of a write has
 * synchronized with the worker since, and other threads may miss it.
 */
public final class PendingWrites {
    private static final int SLOTS = 4096;

    /** How long no query waits after one has waited in vain, as in an outage, or if the task waits for the query. */
    private static final long PAUSE_MS = 30_000;

    private final long[] writtenBy = new long[SLOTS];
    private final Thread worker = Owner.caller();
    private final Clock clock;
    private final Runnable requestCommit;

    // Changed under the monitor. The worker alone changes the first, so it may read it without.
    private long open = 1;
    private volatile long decided;
    private long requested;
    private long pausedUntilMs = Long.MIN_VALUE;

    /**
     * Creates the table for a task without uncommitted writes, on its worker.
     *
     * @param requestCommit called by a query's thread, at most once for each transaction; must not block
     */
    public PendingWrites(Clock clock, Runnable requestCommit) {
        this.clock = clock;
        this.requestCommit = requestCommit;
    }

    /** Records a write of the open transaction. */
    void written(String store, Bytes key) {
        writtenBy[slot(store, key)] = open;
        writtenBy[slot(store, null)] = open;
    }

    /** Begins the next transaction, while the open one commits. */
    public synchronized void sealed() {
        open++;
    }

    /** Releases the queries that wait for a sealed transaction, whose outcome they can now read. */
    public synchronized void committed() {
        decided = open - 1;
        notifyAll();
    }

    /** Releases all queries. */
    public synchronized void discarded() {
        sealed();
        committed();
    }

    /** Returns the last transaction that was committed or rolled back. */
    long lastDecided() {
        return decided;
    }

    /** Returns the last transaction that may have written the key, or any key if it is null. */
    long lastWriter(String store, @Nullable Bytes key) {
        return writtenBy[slot(store, key)];
    }

    private static int slot(String store, @Nullable Bytes key) {
        return (store.hashCode() + (key == null ? 0 : KeyBytes.hash(key.get()))) & (SLOTS - 1);
    }

    /** Waits for a bounded time, and returns whether the transaction is decided. The task's own thread never waits. */
    synchronized boolean await(long transaction) {
        long nowMs = clock.monotonicMs();
        if (nowMs < pausedUntilMs || Owner.isCaller(worker)) {
            return decided >= transaction;
        }
        if (transaction == open && requested < open) {
            requested = open;
            requestCommit.run();
        }
        try {
            while (decided < transaction) {
                long leftMs = nowMs + CommitInFlight.MAX_WAIT_MS - clock.monotonicMs();
                if (leftMs <= 0) {
                    pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
                    break;
                }
                wait(leftMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return decided >= transaction;
    }
}
