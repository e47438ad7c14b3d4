package io.streamwright.dsl.operator.async;

import io.streamwright.dsl.operator.async.PendingRecords.Entry;
import io.streamwright.topology.OperatorWork;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds back the records of calls with an idempotency key until they are committed. A service therefore never sees a key
 * that a rollback could replace, whatever the operators upstream produce when they run again.
 *
 * <p>Confined to the task's thread.
 */
final class CommitGate {
    /** How long records wait for a scheduled commit before they request one. It is twice the default commit interval. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Queue<Entry> held = new PriorityQueue<>(Comparator.comparingLong(entry -> entry.sequence));

    /** The records with a lower sequence are committed. */
    private long committedEnd;

    /** The records with a lower sequence are committed, or part of the commit in flight. */
    private long sealedEnd;

    private boolean isCommitUnderWay;

    CommitGate(long nextSequence) {
        committedEnd = nextSequence;
        sealedEnd = nextSequence;
    }

    /** Holds a record unless it is committed, and returns whether it did. */
    boolean hold(Entry entry) {
        return !isCommitted(entry) && held.add(entry);
    }

    boolean isCommitted(Entry entry) {
        return entry.sequence < committedEnd;
    }

    /** Returns when to request a commit. An operator that is full gains nothing by waiting, unless it has calls to make. */
    long untilRequestNanos(long nowNanos, int maxPending) {
        if (held.isEmpty() || isCommitUnderWay) {
            return OperatorWork.NEVER;
        }
        return held.size() >= maxPending ? 0 : held.element().sinceNanos + MAX_WAIT_NANOS - nowNanos;
    }

    void requested() {
        isCommitUnderWay = true;
    }

    void sealed(long nextSequence) {
        sealedEnd = nextSequence;
        isCommitUnderWay = true;
    }

    /** Releases the records that the commit included, oldest first. */
    void committed(Consumer<Entry> released) {
        committedEnd = sealedEnd;
        isCommitUnderWay = false;
        while (!held.isEmpty() && held.element().sequence < committedEnd) {
            released.accept(held.remove());
        }
    }
}
