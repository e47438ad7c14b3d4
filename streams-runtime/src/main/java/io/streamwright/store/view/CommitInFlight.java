package io.streamwright.store.view;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Owner;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.KeyRange;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * The store writes of a transaction, from its commit request until the task has applied or discarded them.
 *
 * <p>Consumers can read the transaction's output before the worker gets to its outcome, and even before the committer does. So a query
 * that touches these writes waits for the committer, and then reads them on top of the committed entries.
 *
 * <p>Thread-safe.
 */
public final class CommitInFlight {
    /** How long a query waits for a commit. */
    static final long MAX_WAIT_MS = 3_000;

    private final Map<String, ? extends Writes> writes;
    private final Map<TopicPartition, Long> consumed;
    private final Runnable onSuccess;
    private final Thread worker = Owner.caller();
    private final CountDownLatch decided = new CountDownLatch(1);

    /** All queries share one deadline, so that an outage delays them only once for each commit. */
    private final AtomicLong deadlineMs = new AtomicLong(Long.MAX_VALUE);

    // Volatile: set by the committer, read by queries.
    private volatile boolean hasSucceeded;

    /**
     * Creates the commit, on its task's thread.
     *
     * @param writes by store
     * @param consumed the input offsets that it commits
     * @param onSuccess called, on any thread, once queries read these writes
     */
    public CommitInFlight(
            Map<String, ? extends Writes> writes, Map<TopicPartition, Long> consumed, Runnable onSuccess) {
        this.onSuccess = onSuccess;
        this.writes = writes;
        this.consumed = consumed;
    }

    /** Keeps the deadline and the success of an earlier attempt of the same commit. */
    void continues(CommitInFlight earlier) {
        deadlineMs.set(earlier.deadlineMs.get());
        if (earlier.hasSucceeded) {
            decide(true);
        }
    }

    /** Takes the outcome. An unknown one is no success. */
    public void decide(boolean isSuccess) {
        hasSucceeded = isSuccess;
        decided.countDown();
        if (isSuccess) {
            onSuccess.run();
        }
    }

    boolean hasSucceeded() {
        return hasSucceeded;
    }

    /** Returns writes that stay readable. Needs the lock under which the commit is applied. */
    Optional<Writes> writesTo(String store) {
        Optional<Writes> found = Optional.ofNullable(writes.get(store));
        found.ifPresent(Writes::keep);
        return found;
    }

    Map<TopicPartition, Long> consumed() {
        return consumed;
    }

    /** Waits for the outcome until a time of the monotonic system clock, and returns whether it is a success. The task's thread never waits. */
    boolean awaitSuccess(long untilMs) {
        if (!Owner.isCaller(worker)) {
            long leftMs = deadlineMs.accumulateAndGet(untilMs, Math::min)
                    - Clock.system().monotonicMs();
            try {
                return decided.await(leftMs, TimeUnit.MILLISECONDS) && hasSucceeded;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return hasSucceeded;
    }

    /** The writes to one store. Thread-safe. */
    public interface Writes {
        /** Keeps the memory of these writes from being reused after their commit. */
        void keep();

        boolean touch(Bytes key);

        boolean touch(KeyRange range);

        /** Returns the entries as they are after these writes. Closing the result closes the argument. */
        CommittedSnapshot after(CommittedSnapshot committed);
    }
}
