package io.streamwright.transaction.committer;

import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets the workers of an instance seal their tasks' transactions together, just before the next group is sent. Sealing
 * earlier would gain nothing, and later records would have to wait for one more group.
 *
 * <p>The first commit starts the gathering, which calls all workers. It ends when they have responded, or when no
 * commit has arrived for a part of the time that a transaction takes: a worker may be busy with a slow record.
 *
 * <p>Thread-safe: guarded by the lock of the {@link CommitQueue}, which holds it when it calls. Times are milliseconds of a monotonic clock.
 */
public final class Gathering {
    private static final long MIN_WAIT_MS = 10;
    private static final long MAX_WAIT_MS = 250;
    private static final int WAITS_PER_TRANSACTION = 3;

    private final Object lock;
    private final Runnable wakeCommitter;
    private final List<Attendee> workers = new ArrayList<>();
    private final Set<Attendee> awaited = new HashSet<>();

    private boolean started;
    private boolean sending;
    private long waitMs = MIN_WAIT_MS;
    private long startMs;
    private long deadlineMs;

    Gathering(Object lock, Runnable wakeCommitter) {
        this.lock = lock;
        this.wakeCommitter = wakeCommitter;
    }

    /**
     * Adds a worker.
     *
     * @param wake makes the worker look at its attendee soon; called at most once between two looks
     */
    public Attendee attend(Runnable wake) {
        Attendee worker = new Attendee(wake);
        synchronized (lock) {
            workers.add(worker);
        }
        return worker;
    }

    void start(long nowMs) {
        if (started) {
            return;
        }
        started = true;
        startMs = nowMs;
        deadlineMs = nowMs + waitMs;
        for (Attendee worker : workers) {
            if (!worker.called) { // otherwise it has missed the last group too
                worker.called = true;
                awaited.add(worker);
                worker.wake.run();
            }
        }
    }

    /** Keeps the group open for a worker that is still sealing its tasks, whose rest would wait a whole transaction. */
    void commitArrived(long nowMs) {
        deadlineMs = Math.min(nowMs + waitMs, startMs + MAX_WAIT_MS);
    }

    /** Returns when the group is to be sent. */
    long endMs() {
        return awaited.isEmpty() ? Long.MIN_VALUE : deadlineMs;
    }

    void sent() {
        started = false;
        sending = true;
        awaited.clear();
    }

    void ended(long transactionMs) {
        started = false;
        sending = false;
        waitMs = Longs.constrainToRange(transactionMs / WAITS_PER_TRANSACTION, MIN_WAIT_MS, MAX_WAIT_MS);
        for (Attendee worker : workers) {
            if (worker.waiting) {
                worker.waiting = false;
                worker.wake.run();
            }
        }
    }

    /** One worker's part in the gatherings. */
    public final class Attendee {
        private final Runnable wake;
        private boolean called;
        private boolean waiting;

        private Attendee(Runnable wake) {
            this.wake = wake;
        }

        /** Returns whether a group has been started since the last {@link #responded}. */
        public boolean isCalled() {
            synchronized (lock) {
                return called;
            }
        }

        /** Returns whether a group is being sent. If so, the worker is woken when that ends. */
        public boolean mustWait() {
            synchronized (lock) {
                waiting = sending;
                return sending;
            }
        }

        /** Says that the worker has added all commits that it has for the next group. */
        public void responded() {
            synchronized (lock) {
                called = false;
                if (awaited.remove(this) && awaited.isEmpty()) {
                    wakeCommitter.run();
                }
            }
        }

        /** Removes the worker. */
        public void leave() {
            synchronized (lock) {
                workers.remove(this);
                responded();
            }
        }
    }
}
