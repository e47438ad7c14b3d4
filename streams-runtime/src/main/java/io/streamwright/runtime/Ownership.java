package io.streamwright.runtime;

import com.google.common.base.Throwables;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.MemberExpelledException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a worker, without blocking it, whether a task was still its own when the task met a problem.
 *
 * <p><b>Rule:</b> a problem counts only if the coordinator lists this member in a request that started after it, and the
 * member has missed no rebalance since the task opened. Otherwise the task's next owner may have caused it, for example
 * by purging a topic or advancing a sink. That owner meets a real problem too, and reports it.
 *
 * <p>An expelled member waits until it has rejoined, which drops its tasks. If the coordinator does not respond for
 * {@link #PATIENCE_MS}, or refuses the request, the problem counts, so that an outage hides no failure.
 *
 * <p>Confined to the worker's thread. Times are milliseconds of a monotonic clock.
 */
final class Ownership {
    static final long PATIENCE_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);
    private static final long RETRY_MS = 500;

    private final GroupMembership membership;
    private final Executor calls;
    private final Runnable wake;
    private final List<Check> waiting = new ArrayList<>();

    /** The request in flight. Its result is the error, or null if the member is confirmed. */
    private @Nullable CompletableFuture<@Nullable Throwable> request;

    /** How many checks, from the first, are older than the request in flight. */
    private int covered;

    private long notBeforeMs = Long.MIN_VALUE;

    /** When the first of the latest requests without a response failed; null if the last one had a response. */
    private @Nullable Long silentSinceMs;

    /**
     * Creates an instance without checks.
     *
     * @param wake makes the worker call {@link #step}; called by any thread
     */
    Ownership(GroupMembership membership, Executor calls, Runnable wake) {
        this.membership = membership;
        this.calls = calls;
        this.wake = wake;
    }

    /** Returns the value that a task must note when it opens. */
    int memberSince() {
        return membership.memberSince();
    }

    /** Makes a later {@link #step} run one of two actions for a problem that a task has just met. */
    void check(int memberSince, Runnable ifOwned, Runnable ifLost) {
        waiting.add(new Check(memberSince, membership.generation(), ifOwned, ifLost));
    }

    /**
     * Runs the actions of the checks that are decided, and returns whether there were any.
     *
     * @param closing whether the worker is closing, and so waits for neither a rebalance nor a second request
     */
    boolean step(long nowMs, boolean closing) {
        if (waiting.isEmpty()) {
            return false;
        }
        if (request == null && (closing || nowMs >= notBeforeMs)) {
            request = ask(waiting.getFirst().generation());
            covered = waiting.size();
        }
        if (request == null || !request.isDone()) {
            return false;
        }
        Throwable error = request.join();
        request = null;
        boolean isExpelled = error instanceof MemberExpelledException;
        boolean isFinal = isFinal(error, nowMs) || closing;
        int memberSince = membership.memberSince(); // after the response, which may be about a new member id
        List<Check> asked = List.copyOf(waiting.subList(0, covered));
        for (Check check : asked) {
            boolean hasRejoined = check.memberSince() != memberSince;
            if (hasRejoined || isFinal) {
                waiting.remove(check);
                (hasRejoined || isExpelled ? check.ifLost() : check.ifOwned()).run();
            }
        }
        boolean asksAgain = waiting.stream().anyMatch(asked::contains);
        notBeforeMs = asksAgain ? nowMs + RETRY_MS : Long.MIN_VALUE;
        silentSinceMs = waiting.isEmpty() ? null : silentSinceMs;
        return !asksAgain;
    }

    private CompletableFuture<@Nullable Throwable> ask(int generation) {
        CompletableFuture<@Nullable Throwable> response = CompletableFuture.completedFuture(generation)
                .thenAcceptAsync(membership::confirm, calls)
                .handle((_, wrapped) -> wrapped == null ? null : wrapped.getCause());
        if (!response.isDone()) {
            var _ = response.thenRun(wake);
        }
        return response;
    }

    /** Returns whether asking again after this outcome of a request is pointless. */
    private boolean isFinal(@Nullable Throwable error, long nowMs) {
        if (error == null || error instanceof MemberExpelledException) {
            silentSinceMs = null;
            return error == null;
        }
        Throwables.throwIfInstanceOf(error, Error.class);
        // Counted from the first failure, since a pause of the process can explain that one.
        silentSinceMs = silentSinceMs == null ? nowMs : silentSinceMs;
        if (error instanceof RetriableException && nowMs - silentSinceMs < PATIENCE_MS) {
            return false;
        }
        LOG.warn("group {} has not confirmed that this instance still owns its tasks", membership.groupId(), error);
        return true;
    }

    /** Logs a failure that the next owner of a task may have caused. */
    static void ignore(StreamsException failure) {
        LOG.info("this instance had dropped out of its group, and so ignores: {}", failure.getMessage());
    }

    /** Returns whether all checks are decided. */
    boolean isIdle() {
        return waiting.isEmpty();
    }

    /** Returns when {@link #step} must be called even if nothing wakes the worker; {@link Long#MAX_VALUE} if never. */
    long nextStepMs() {
        return waiting.isEmpty() || request != null ? Long.MAX_VALUE : notBeforeMs;
    }

    private record Check(int memberSince, int generation, Runnable ifOwned, Runnable ifLost) {}
}
