package io.streamwright.transaction.committer;

import io.streamwright.loop.SteppedLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commits that wait for each other, and for no others. A lane has at most one transaction in flight.
 *
 * <p>Guarded by the lock of the {@link CommitQueue}. Times are milliseconds of a monotonic clock.
 */
class Lane {
    /** The commits that are ready to go. Those of one batch stay together, unless a partition stalls. */
    final Deque<List<TaskCommit>> waiting = new ArrayDeque<>();

    @Nullable
    Bundle inFlight;

    /** The number of its last bundle among those of all lanes. */
    long lastTurn;

    /** Called when the lane has commits and no transaction, after it lacked one of the two. */
    void prepare(long nowMs) {}

    /** Returns when {@link #isDue} must be asked. */
    long dueMs() {
        return inFlight != null || waiting.isEmpty() ? SteppedLoop.NEVER : SteppedLoop.AT_ONCE;
    }

    boolean isDue(long nowMs) {
        return dueMs() <= nowMs;
    }

    /** Removes the commits for the next transaction. */
    List<TaskCommit> next(long nowMs) {
        return new ArrayList<>(waiting.remove());
    }

    /** Called when the transaction has ended, or has moved to another lane. */
    void release(long nowMs) {
        inFlight = null;
    }

    final List<TaskCommit> removeAll() {
        List<TaskCommit> commits = new ArrayList<>();
        waiting.forEach(commits::addAll);
        waiting.clear();
        return commits;
    }
}
