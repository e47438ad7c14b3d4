package io.streamwright.runtime.query;

import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.view.TaskView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an active task may serve routed queries.
 *
 * <p><b>No two instances serve a task at the same time.</b> Since a new owner restores all commits of the former one,
 * results never go back. The group reassigns a task only if its owner has closed it or is no longer a member. An
 * instance that was frozen or cut off does not know the latter. Therefore:
 *
 * <ul>
 *   <li>a task serves only for {@link #LEASE_MS} after a request was sent with which the coordinator confirmed the
 *       membership that the task was opened in;
 *   <li>a task serves only once it has been open for longer than that, when any former owner's lease has ended.
 * </ul>
 *
 * <p>Clocks need to agree only in their rate. Callers remember nothing, and no offsets or generations are compared, so
 * the rule also holds for a caller that changes instances, and after a reset has recreated the topics and the group.
 *
 * <p>Thread-safe: one lock, which is not held during requests. No method waits for the log.
 */
final class ReadLease {
    /** Part of the protocol: a longer lease would outlast the wait of an owner that expects this length. */
    static final long LEASE_MS = 1_000;

    static final long NEW_OWNER_WAIT_MS = LEASE_MS + LEASE_MS / 10;

    private static final long RENEWAL_MS = LEASE_MS / 3;

    /** Without queries, renewals only serve those that accept stale results in a later outage of the coordinator. */
    private static final long IDLE_RENEWAL_MS = 10_000;

    private final GroupMembership membership;
    private final Executor calls;
    private final Clock clock;
    private final Map<TaskId, Opening> openings = new HashMap<>();

    private @Nullable Confirmation confirmed;
    private @Nullable Moment lastRequest;
    private boolean isRenewing;
    private String lastFailure = "";

    ReadLease(GroupMembership membership, Executor calls, Clock clock) {
        this.membership = membership;
        this.calls = calls;
        this.clock = clock;
    }

    /** Must be called before the task restores. */
    synchronized void opened(TaskView view) {
        openings.put(view.task(), new Opening(view, tenure(), clock.monotonicMs()));
    }

    /** Returns why a task must not serve a request now; empty if it may. */
    Optional<String> refusal(TaskView view, KeyRequest request) {
        renewAfter(RENEWAL_MS);
        return check(view, request);
    }

    private synchronized Optional<String> check(TaskView view, KeyRequest request) {
        Opening opening = openings.get(view.task());
        if (opening == null || !opening.view().equals(view)) {
            return Optional.of("is being reopened");
        }
        if (confirmed != null && confirmed.tenure().equals(opening.tenure())) {
            long ageMs = confirmed.requested().ageMs(clock);
            if (ageMs < request.maxStalenessMs()) {
                return Optional.empty();
            }
            if (ageMs < LEASE_MS) {
                return clock.monotonicMs() - opening.timeMs() < NEW_OWNER_WAIT_MS
                        ? Optional.of("has only just opened")
                        : Optional.empty();
            }
        }
        return Optional.of("may have moved: the group coordinator has not confirmed its instance within "
                + Math.max(LEASE_MS, request.maxStalenessMs()) + " ms" + lastFailure);
    }

    void renewWhileIdle() {
        renewAfter(IDLE_RENEWAL_MS);
    }

    private void renewAfter(long intervalMs) {
        synchronized (this) {
            if (isRenewing || (lastRequest != null && lastRequest.ageMs(clock) < intervalMs)) {
                return;
            }
            isRenewing = true;
            lastRequest = Moment.now(clock);
        }
        try {
            var _ = BoundedLookup.send(calls, this::confirm).whenComplete(this::renewed);
        } catch (RejectedExecutionException closed) {
            renewed(null, closed);
        }
    }

    private Confirmation confirm() {
        var wanted = new Confirmation(tenure(), Moment.now(clock));
        membership.confirm(membership.generation());
        if (!tenure().equals(wanted.tenure())) {
            throw new StreamsRebalancingException("the instance has rejoined its group");
        }
        return wanted;
    }

    private synchronized void renewed(@Nullable Confirmation confirmation, @Nullable Throwable failure) {
        isRenewing = false;
        lastFailure = failure == null ? "" : " (" + failure + ")";
        if (confirmation != null) {
            confirmed = confirmation;
        }
    }

    private Tenure tenure() {
        return new Tenure(membership.memberId(), membership.memberSince());
    }

    /** An uninterrupted membership. The generation alone could recur in a recreated group. */
    private record Tenure(String memberId, int sinceGeneration) {}

    private record Opening(TaskView view, Tenure tenure, long timeMs) {}

    private record Confirmation(Tenure tenure, Moment requested) {}
}
