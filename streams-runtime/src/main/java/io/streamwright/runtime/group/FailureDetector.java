package io.streamwright.runtime.group;

import com.google.common.math.LongMath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides from heartbeats which peers to remove from the group.
 *
 * <p><b>Rule: silence counts only in a partition that has returned this instance's own heartbeats promptly ever since it
 * carried one of the peer's.</b> It is measured up to the moment when the last of those was sent, and a heartbeat in any
 * partition ends it. So neither a pause of this process nor a broker that hangs or restarts makes a peer look silent,
 * even if the peer takes longer to reconnect. A member that was never heard is never removed.
 *
 * <p>Confined to one thread. Times are milliseconds of a monotonic clock.
 */
final class FailureDetector {
    /** An instance that falls silent again this soon after its removal is not removed before this time has passed. */
    static final long REMOVAL_INTERVAL_MS = 15_000;

    private static final long MAX_ROUND_TRIP_MS = 1_000;
    private static final long MAX_GAP_MS = Heartbeat.INTERVAL_MS + MAX_ROUND_TRIP_MS;
    private static final long FORGET_MS = 60_000;

    private final String self;

    /** By member id, which changes whenever an instance restarts or rejoins. */
    private final Map<String, Peer> peers = new TreeMap<>();

    private final Map<Integer, Streak> streaks = new HashMap<>();

    /** By instance id, the removals that are younger than {@link #REMOVAL_INTERVAL_MS}. */
    private final Map<String, Long> removedMs = new HashMap<>();

    FailureDetector(String instanceId) {
        this.self = instanceId;
    }

    void received(int partition, Heartbeat heartbeat, long nowMs) {
        Streak streak = streaks.get(partition);
        if (!heartbeat.instanceId().equals(self)) {
            Peer known = peers.get(heartbeat.memberId());
            if (known == null || heartbeat.sentMs() > known.last.sentMs()) {
                peers.put(heartbeat.memberId(), new Peer(heartbeat, nowMs, known != null && known.isGone));
            }
            if (streak != null) {
                streak.members.add(heartbeat.memberId());
            }
        } else if (heartbeat.sentMs() > nowMs || nowMs - heartbeat.sentMs() > MAX_ROUND_TRIP_MS) {
            streaks.remove(partition);
        } else {
            Set<String> members = streak != null && heartbeat.sentMs() - streak.untilMs < MAX_GAP_MS
                    ? streak.members
                    : new HashSet<>();
            streaks.put(partition, new Streak(heartbeat.sentMs(), members));
        }
    }

    /** Returns when to send the heartbeat after the given one: early, if it can show that a peer's timeout has passed. */
    long nextHeartbeatMs(long lastSentMs) {
        return peers.values().stream()
                .mapToLong(peer -> LongMath.saturatedAdd(peer.heardMs, peer.last.timeoutMs()))
                .filter(deadlineMs -> deadlineMs > lastSentMs)
                .reduce(lastSentMs + Heartbeat.INTERVAL_MS, Math::min);
    }

    /** Returns the last heartbeat of each member that should be removed now. */
    List<Heartbeat> failed(long nowMs) {
        peers.values().removeIf(peer -> nowMs - peer.heardMs - FORGET_MS > peer.last.timeoutMs());
        streaks.values().forEach(streak -> streak.members.retainAll(peers.keySet()));
        removedMs.values().removeIf(atMs -> nowMs - atMs >= REMOVAL_INTERVAL_MS);
        return peers.values().stream()
                .filter(peer -> !peer.isGone && hasFailed(peer, nowMs))
                .map(Peer::last)
                .toList();
    }

    private boolean hasFailed(Peer peer, long nowMs) {
        return switch (peer.last.status()) {
            case ABLE, STALLED -> isSilent(peer, nowMs) && !removedMs.containsKey(peer.last.instanceId());
            case WITHDRAWN -> true;
            case SIGNED_OFF -> false;
        };
    }

    private boolean isSilent(Peer peer, long nowMs) {
        return streaks.values().stream()
                .anyMatch(streak -> nowMs - streak.untilMs < MAX_GAP_MS
                        && streak.members.contains(peer.last.memberId())
                        && streak.untilMs - peer.heardMs >= peer.last.timeoutMs());
    }

    /** Notes that a member that has {@link #failed} is no longer in the group. */
    void removed(Heartbeat last, long nowMs) {
        peers.computeIfPresent(last.memberId(), (_, peer) -> new Peer(peer.last, peer.heardMs, true));
        removedMs.put(last.instanceId(), nowMs);
    }

    /** Returns the last heartbeat of each peer that is not overdue. */
    List<Heartbeat> alive(long nowMs) {
        return peers.values().stream()
                .filter(peer -> nowMs - peer.heardMs < MAX_GAP_MS)
                .map(Peer::last)
                .toList();
    }

    /** Returns whether a peer has lately been waiting outside the group, where it depends on this instance's heartbeats. */
    boolean hasWithdrawnPeer(long nowMs) {
        return peers.values().stream()
                .anyMatch(peer -> peer.last.status() == Heartbeat.Status.WITHDRAWN && nowMs - peer.heardMs < FORGET_MS);
    }

    private record Peer(Heartbeat last, long heardMs, boolean isGone) {}

    /**
     * A time in which a partition has promptly returned this instance's heartbeats.
     *
     * @param untilMs when the last of them was sent
     * @param members the peers that the partition has carried in that time
     */
    private record Streak(long untilMs, Set<String> members) {}
}
