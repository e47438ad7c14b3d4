package io.streamwright.transaction.committer;

import io.streamwright.loop.SteppedLoop;
import io.streamwright.processor.TaskId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets the workers of a lane seal their tasks' transactions together, just before the next bundle is sent. Sealing
 * earlier would gain nothing, and later records would have to wait for one more bundle.
 *
 * <p>The first commit starts the gathering, which calls all workers. It ends when they have responded, or when no
 * commit has arrived for a part of the time that a transaction takes: a worker may be busy with a slow record.
 *
 * <p>Thread-safe: guarded by the lock of the {@link CommitQueue}, which holds it when it calls. Times are milliseconds of a monotonic clock.
 */
public class Gathering {
    static final long MAX_WAIT_MS = 250;

    private static final long MIN_WAIT_MS = 10;
    private static final int WAITS_PER_TRANSACTION = 3;

    final Object lock;
    final Runnable wakeCommitter;
    final Set<Attendee> awaited = new HashSet<>();
    final List<Attendee> workers = new ArrayList<>();

    /** The number of the last call to the workers. */
    long lastCall = -1;

    boolean isStarted;
    boolean isSending;
    long calledMs;
    long deadlineMs;

    /** How long the bundle stays open after a call or a commit. */
    long waitMs = MIN_WAIT_MS;

    private long sentMs;
    private long endedMs = Long.MIN_VALUE;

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
        return added(new Attendee(this, wake));
    }

    final <A extends Attendee> A added(A worker) {
        synchronized (lock) {
            worker.answered = lastCall;
            workers.add(worker);
        }
        return worker;
    }

    final void start(long nowMs) {
        if (!isStarted) {
            isStarted = true;
            callWorkers(nowMs);
        }
    }

    void callWorkers(long nowMs) {
        calledMs = nowMs;
        deadlineMs = nowMs + waitMs;
        awaited.clear();
        for (Attendee worker : workers) {
            if (worker.answered == lastCall) { // otherwise it has missed the last call too
                awaited.add(worker);
                worker.wake.run();
            }
        }
        lastCall++;
    }

    /** Keeps the bundle open for a worker that is still sealing its tasks, whose rest would wait a whole transaction. */
    final void commitArrived(long nowMs) {
        deadlineMs = Math.max(deadlineMs, Math.min(nowMs + waitMs, calledMs + MAX_WAIT_MS));
    }

    /** Returns when {@link #isComplete} must be asked. */
    final long endMs() {
        if (!isStarted) {
            return SteppedLoop.NEVER;
        }
        return awaited.isEmpty() ? SteppedLoop.AT_ONCE : deadlineMs;
    }

    /** Returns whether the waiting commits should be sent. */
    boolean isComplete(Iterable<List<TaskCommit>> waiting, long nowMs) {
        return endMs() <= nowMs;
    }

    /** Makes the bundle for a transaction in any lane. */
    Bundle bundle(List<TaskCommit> commits, Set<TopicPartition> stalled) {
        return new Bundle(commits, stalled);
    }

    void sent(long nowMs) {
        sentMs = nowMs;
        isStarted = false;
        isSending = true;
        awaited.clear();
    }

    final void ended(long nowMs) {
        waitMs = Math.clamp((nowMs - sentMs) / WAITS_PER_TRANSACTION, MIN_WAIT_MS, MAX_WAIT_MS);
        endedMs = nowMs;
        isStarted = false;
        isSending = false;
        for (Attendee worker : workers) {
            if (worker.isWaiting) {
                worker.isWaiting = false;
                worker.wake.run();
            }
        }
    }

    /** One worker's part in the gatherings of its lane. */
    public static class Attendee {
        final Runnable wake;
        final Set<TaskId> tasks = new HashSet<>();
        private final Object lock;
        private Gathering gathering;
        long answered;
        boolean isWaiting;

        Attendee(Gathering gathering, Runnable wake) {
            this.gathering = gathering;
            this.lock = gathering.lock;
            this.wake = wake;
        }

        /** Makes a task's commits follow this worker from lane to lane. */
        public final void add(TaskId task) {
            synchronized (lock) {
                tasks.add(task);
            }
        }

        public final void remove(TaskId task) {
            synchronized (lock) {
                tasks.remove(task);
            }
        }

        /** Changes the worker's lane. A call that it has not answered stays open, so it is not woken twice. */
        final void moveTo(Gathering next) {
            boolean wasCalled = isCalled();
            leave();
            gathering = next;
            next.workers.add(this);
            answered = wasCalled ? next.lastCall - 1 : next.lastCall;
            if (isWaiting) {
                isWaiting = false;
                wake.run();
            }
        }

        /** Returns whether the workers were called since the last {@link #responded}. */
        public final boolean isCalled() {
            synchronized (lock) {
                return answered < gathering.lastCall;
            }
        }

        /** Returns whether the last bundle is still under way. If so, the worker is woken when it ends. */
        public boolean mustWait() {
            synchronized (lock) {
                isWaiting = gathering.isSending;
                return isWaiting;
            }
        }

        /** Returns when the last bundle's transaction ended; {@link Long#MIN_VALUE} before the first. */
        public final long lastEndMs() {
            synchronized (lock) {
                return gathering.endedMs;
            }
        }

        /** Says that the worker has added all commits that it has for the last call. */
        public final void responded() {
            synchronized (lock) {
                answered = gathering.lastCall;
                if (gathering.awaited.remove(this) && gathering.awaited.isEmpty()) {
                    gathering.wakeCommitter.run();
                }
            }
        }

        /** Removes the worker. */
        public final void leave() {
            synchronized (lock) {
                gathering.workers.remove(this);
                responded();
            }
        }
    }
}
