package io.streamwright.log.simulated;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The coordinator of one classic group of static members. A generation begins when all members have rejoined. */
final class Group {
    private final Timeline timeline;
    private final Map<String, Session> sessions = new TreeMap<>();

    private int generation;
    private int joins;
    private boolean isRebalancing;

    Group(Timeline timeline) {
        this.timeline = timeline;
    }

    int generation() {
        return generation;
    }

    boolean isRebalancing() {
        return isRebalancing;
    }

    boolean contains(String memberId) {
        return sessions.containsKey(memberId);
    }

    Set<String> instanceIds() {
        return sessions.values().stream().map(Session::instanceId).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether no rebalance is under way, or will follow from a session that expires. */
    boolean isStable() {
        return !isRebalancing && sessions.values().stream().allMatch(session -> session.member.isRunning());
    }

    void heartbeat(String memberId) {
        Optional.ofNullable(sessions.get(memberId)).ifPresent(session -> session.seenMs = timeline.elapsedMs());
    }

    /** Starts or joins a rebalance, and returns the member's id. An unknown member replaces that of its instance. */
    String join(SimulatedMember member, String lastId, byte[] metadata) {
        String memberId = lastId;
        if (!contains(memberId)) {
            var session = new Session(member);
            remove(session.instanceId());
            memberId = session.instanceId() + "/" + ++joins;
            sessions.put(memberId, session);
        }
        heartbeat(memberId);
        sessions.get(memberId).metadata = metadata;
        isRebalancing = true;
        return memberId;
    }

    void remove(String instanceId) {
        if (sessions.values().removeIf(session -> session.instanceId().equals(instanceId))) {
            isRebalancing = !sessions.isEmpty();
        }
    }

    void leave(String memberId) {
        if (sessions.remove(memberId) != null) {
            isRebalancing = !sessions.isEmpty();
        }
    }

    /** Expels silent members and completes a rebalance. Returns whether it did the latter. */
    boolean step() {
        List<String> expired = new ArrayList<>();
        sessions.forEach((memberId, session) -> {
            if (timeline.elapsedMs() > session.seenMs + SimulatedCluster.SESSION_TIMEOUT_MS) {
                expired.add(memberId);
            }
        });
        for (String memberId : expired) {
            timeline.note("the session of " + memberId + " expires");
            leave(memberId);
        }
        if (!isRebalancing || sessions.values().stream().anyMatch(session -> session.metadata == null)) {
            return false;
        }
        Optional<SimulatedMember> leader = sessions.values().stream()
                .map(session -> session.member)
                .filter(SimulatedMember::isRunning)
                .findFirst();
        leader.ifPresent(this::completeRebalance);
        return leader.isPresent();
    }

    private void completeRebalance(SimulatedMember leader) {
        generation++;
        isRebalancing = false;
        timeline.note("generation " + generation + " of " + sessions.keySet());
        Map<String, byte[]> metadata = new TreeMap<>();
        sessions.forEach((memberId, session) -> metadata.put(memberId, session.metadata));
        Map<String, byte[]> assignments = leader.lead(metadata);
        sessions.forEach((memberId, session) -> {
            session.metadata = null;
            session.member.send(generation, assignments.get(memberId));
        });
    }

    private static final class Session {
        final SimulatedMember member;

        long seenMs;

        /** Null unless the member has joined the current rebalance. */
        byte[] metadata;

        Session(SimulatedMember member) {
            this.member = member;
        }

        String instanceId() {
            return member.instanceId().orElseThrow();
        }
    }
}
