package io.streamwright.runtime.group;

import com.google.common.collect.Sets;
import io.streamwright.runtime.group.Heartbeat.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether this instance should leave its tasks to a peer with a better connection to the brokers.
 *
 * <p><b>Rule: a stalled instance stays out of the group while an able peer reaches all the brokers that it reaches, and
 * more.</b> That order has no cycle, so some instance always stays. If a broker or a partition is down for all, no task
 * moves, since none would run elsewhere. Brokers are probed only while the tasks of some instance wait.
 *
 * <p>Confined to one thread. Times are milliseconds of a monotonic clock.
 */
final class Reachability {
    static final long PROBE_INTERVAL_MS = 1_000;

    /** How long the rule must call for a change. Instances notice at different times that a broker has gone or returned. */
    static final long CONFIRMATION_MS = 4_000;

    /** How long a broker's response counts, and a wait of the tasks, which retries interrupt. */
    private static final long MEMORY_MS = 2_500;

    private final Map<Integer, Long> respondedMs = new HashMap<>();
    private Set<Integer> brokers = Set.of();
    private long waitsUntilMs = Long.MIN_VALUE;
    private long updatedMs;

    /** For how long the rule has called for a change. */
    private long contradictedMs;

    private Status status = Status.ABLE;
    private boolean needsProbes;

    Reachability(long nowMs) {
        this.updatedMs = nowMs;
    }

    /** Notes the ids of all brokers of the cluster. */
    void listed(Set<Integer> ids) {
        brokers = Set.copyOf(ids);
    }

    void responded(int broker, long nowMs) {
        respondedMs.put(broker, nowMs);
    }

    /** Applies the rule to the last heartbeats of the live peers. */
    void update(boolean tasksWait, List<Heartbeat> peers, long nowMs) {
        respondedMs.values().removeIf(atMs -> nowMs - atMs > MEMORY_MS);
        if (tasksWait) {
            waitsUntilMs = nowMs + MEMORY_MS;
        }
        boolean isOut = status == Status.WITHDRAWN;
        boolean isHeldUp = isOut || nowMs < waitsUntilMs;
        boolean isStalled = isHeldUp && (reached().isEmpty() || !unreached().isEmpty());
        boolean belongsOut = isStalled && peers.stream().anyMatch(this::reachesMore);
        long observedMs =
                Math.min(nowMs - updatedMs, Heartbeat.INTERVAL_MS); // a pause of this process confirms nothing
        updatedMs = nowMs;
        contradictedMs = belongsOut == isOut ? 0 : contradictedMs + observedMs;
        if (contradictedMs >= CONFIRMATION_MS) {
            isOut = belongsOut;
            contradictedMs = 0;
        }
        status = isOut ? Status.WITHDRAWN : isStalled ? Status.STALLED : Status.ABLE;
        needsProbes = isHeldUp
                || peers.stream()
                        .anyMatch(peer -> peer.status() == Status.STALLED || peer.status() == Status.WITHDRAWN);
    }

    private boolean reachesMore(Heartbeat peer) {
        return peer.status() == Status.ABLE
                && peer.brokers().containsAll(reached())
                && peer.brokers().size() > reached().size();
    }

    Status status() {
        return status;
    }

    boolean needsProbes() {
        return needsProbes;
    }

    Set<Integer> reached() {
        return Set.copyOf(respondedMs.keySet());
    }

    Set<Integer> unreached() {
        return new TreeSet<>(Sets.difference(brokers, respondedMs.keySet()));
    }
}
