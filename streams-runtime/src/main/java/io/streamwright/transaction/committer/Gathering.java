package io.streamwright.transaction.committer;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Longs;
import io.streamwright.transaction.Offer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets the workers of an instance seal their tasks' transactions together, just before the next group is sent. Sealing
 * earlier would gain nothing, and later records would have to wait for one more group.
 *
 * <p>The first commit starts the gathering, which calls all workers. It ends when they have responded, or when no
 * commit has arrived for a part of the time that a transaction takes: a worker may be busy with a slow record.
 *
 * <p>With a {@link HandOverPlan}, the workers are called once for each stage. Before they seal the tasks of a stage, those
 * take what the commits so far have offered them.
 *
 * <p>Thread-safe: guarded by the lock of the {@link CommitQueue}, which holds it when it calls. Times are milliseconds of a monotonic clock.
 */
public final class Gathering {
    /** How long the tasks of a stage may work on their offers. What they leave goes through the topic. */
    public static final long READING_MS = 250;

    /** How long a group waits for tasks that have accepted offers. Without it, they lose their work. */
    private static final long MAX_READER_WAIT_MS = 4 * READING_MS;

    private static final long MIN_WAIT_MS = 10;
    private static final long MAX_WAIT_MS = 250;
    private static final int WAITS_PER_TRANSACTION = 3;
    private static final int TRANSACTIONS_PER_PAUSE = 3;

    private final Object lock;
    private final int stages;
    private final Runnable wakeCommitter;
    private final List<Attendee> workers = new ArrayList<>();
    private final Set<Attendee> awaited = new HashSet<>();

    private final ListMultimap<TopicPartition, BufferedOffer> offers = ArrayListMultimap.create();

    /** The number of the last call. Its stage is the remainder by {@link #stages}. */
    private long lastCall = -1;

    private boolean started;
    private boolean sending;
    private long transactionMs;
    private long endedMs = Long.MIN_VALUE;
    private long startMs;
    private long deadlineMs;

    Gathering(Object lock, int stages, Runnable wakeCommitter) {
        this.lock = lock;
        this.stages = stages;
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
            worker.answered = lastCall;
            workers.add(worker);
        }
        return worker;
    }

    void start(long nowMs) {
        if (started) {
            return;
        }
        started = true;
        callWorkers(nowMs);
    }

    boolean hasMoreStages() {
        return stageOf(lastCall) < stages - 1;
    }

    void nextStage(Iterable<PendingCommit> commits, long nowMs) {
        offers.clear();
        for (PendingCommit pending : Iterables.filter(commits, commit -> !commit.isWithdrawn())) {
            pending.commit().records().offers().forEach(offer -> offers.put(offer.partition(), offer));
        }
        callWorkers(nowMs);
    }

    private void callWorkers(long nowMs) {
        startMs = nowMs;
        deadlineMs = nowMs + waitMs();
        awaited.clear();
        for (Attendee worker : workers) {
            if (worker.answered == lastCall) { // otherwise it has missed the last call too
                awaited.add(worker);
                worker.wake.run();
            }
        }
        lastCall++;
    }

    /** A worker that misses a stage costs a trip through the topic. One that misses a plain group only delays its own tasks. */
    private long waitMs() {
        return isStaged()
                ? MAX_WAIT_MS
                : Longs.constrainToRange(transactionMs / WAITS_PER_TRANSACTION, MIN_WAIT_MS, MAX_WAIT_MS);
    }

    /** Returns whether the order of the commits matters. Otherwise a worker may add one at any time before the group is sent. */
    private boolean isStaged() {
        return stages > 1;
    }

    private int stageOf(long call) {
        return Math.floorMod(call, stages);
    }

    /** Keeps the group open for a worker that is still sealing its tasks, whose rest would wait a whole transaction. */
    void commitArrived(long nowMs) {
        deadlineMs = Math.max(deadlineMs, Math.min(nowMs + waitMs(), startMs + MAX_WAIT_MS));
    }

    /** Returns when the stage ends, and after the last one the group is sent. */
    long endMs() {
        if (!started) {
            return Long.MAX_VALUE;
        }
        return awaited.isEmpty() ? Long.MIN_VALUE : deadlineMs;
    }

    void sent() {
        started = false;
        sending = true;
        offers.clear();
        awaited.clear();
    }

    void ended(long sentMs, long nowMs) {
        transactionMs = nowMs - sentMs;
        endedMs = nowMs;
        started = false;
        sending = false;
        for (Attendee worker : workers) {
            if (worker.waiting) {
                worker.waiting = false;
                worker.wake.run();
            }
        }
    }

    /**
     * A request to seal the tasks of a stage.
     *
     * @param unanswered how many calls it stands for: itself, and those that the worker has missed
     */
    public record Call(long number, long unanswered, int stages) {
        public int stage() {
            return Math.floorMod(number, stages);
        }

        public boolean includes(int stage) {
            return Math.floorMod(number - stage, stages) < unanswered;
        }
    }

    /** One worker's part in the gatherings. */
    public final class Attendee {
        private final Runnable wake;
        private long answered;
        private boolean waiting;

        private Attendee(Runnable wake) {
            this.wake = wake;
        }

        /** Returns whether a stage has begun since the last {@link #responded}. */
        public boolean isCalled() {
            synchronized (lock) {
                return answered < lastCall;
            }
        }

        /** Returns whether a group is being sent or goes through its stages. If so, the worker is woken when it ends. */
        public boolean mustWait() {
            synchronized (lock) {
                waiting = sending || (started && isStaged());
                return waiting;
            }
        }

        /** Returns the end of a pause after the last group, which is the longer the more that group has cost. */
        public long pauseEndMs(long limitMs) {
            synchronized (lock) {
                return endedMs + Math.min(limitMs, TRANSACTIONS_PER_PAUSE * transactionMs);
            }
        }

        /** Returns the call to respond to. Stages start here if there is none, since the first may have nothing to commit. */
        public Call join(long nowMs) {
            synchronized (lock) {
                if (isStaged() && !sending && !isCalled()) {
                    start(nowMs);
                    wakeCommitter.run();
                }
                return new Call(lastCall, Math.max(1, lastCall - answered), stages);
            }
        }

        /** Returns what is offered for a partition, and makes the group wait for its reader. */
        public List<? extends Offer> accept(TopicPartition partition) {
            synchronized (lock) {
                List<BufferedOffer> accepted = offers.removeAll(partition);
                if (!accepted.isEmpty()) {
                    accepted.forEach(BufferedOffer::accepted);
                    awaited.add(this);
                    deadlineMs = startMs + MAX_READER_WAIT_MS;
                }
                return accepted;
            }
        }

        /** Says that the worker has added all commits that it has for a call. That also answers a later one for the same stage. */
        public void responded(Call call) {
            synchronized (lock) {
                answered = call.stage() == stageOf(lastCall) ? lastCall : call.number;
                if (!isCalled()) {
                    stopWaiting();
                }
            }
        }

        private void stopWaiting() {
            if (awaited.remove(this) && awaited.isEmpty()) {
                wakeCommitter.run();
            }
        }

        /** Removes the worker. */
        public void leave() {
            synchronized (lock) {
                workers.remove(this);
                stopWaiting();
            }
        }
    }
}
