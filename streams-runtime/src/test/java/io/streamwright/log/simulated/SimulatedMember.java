package io.streamwright.log.simulated;

import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.MemberExpelledException;
import io.streamwright.log.client.Peers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A client's view of its membership. It learns of rebalances and of its expulsion from heartbeats. */
final class SimulatedMember implements GroupMembership {
    private static final long HEARTBEAT_MS = 200;

    private final SimulatedCluster cluster;
    private final SimulatedClient client;
    private final String groupId;
    private final GroupParticipant participant;

    /** The id under which the member has last joined. It becomes the member id with the next assignment. */
    private String joinedAs = "";

    private String memberId = "";
    private int generation = -1;
    private int memberSince;
    private boolean awaitsAssignment;
    private boolean wantsRound;
    private boolean staysOut;
    private boolean isClosed;
    private boolean isJoining;
    private long dueMs;

    /** Null unless an assignment is on its way. */
    private Assignment assignment;

    SimulatedMember(SimulatedCluster cluster, SimulatedClient client, String groupId, GroupParticipant participant) {
        this.cluster = cluster;
        this.client = client;
        this.groupId = groupId;
        this.participant = participant;
    }

    Group group() {
        return cluster.group(groupId);
    }

    boolean isRunning() {
        return client.isRunning() && !isClosed && !staysOut;
    }

    /** Returns whether the member has its assignment for the group's generation, and wants no other. */
    boolean isCurrent() {
        return !isJoining && generation == group().generation() && !mustJoin();
    }

    private boolean mustJoin() {
        return wantsRound || participant.wantsRound() || group().isRebalancing() || !group().contains(joinedAs);
    }

    /** Does the work of the membership's thread, and returns whether it has changed anything. */
    boolean step() {
        long nowMs = cluster.timeline().elapsedMs();
        if (!isRunning() || nowMs < dueMs) {
            return false;
        }
        if (isJoining && (assignment != null || generation >= 0)) {
            group().heartbeat(joinedAs);
            return false;
        }
        if (assignment != null) {
            adopt(assignment);
            return true;
        }
        group().heartbeat(joinedAs);
        dueMs = nowMs + HEARTBEAT_MS;
        if (!mustJoin() || (awaitsAssignment && group().contains(joinedAs))) {
            return false;
        }
        wantsRound = false;
        awaitsAssignment = true;
        joinedAs = group().join(this, joinedAs, participant.introduce());
        return true;
    }

    /** Applies the first assignment on the calling thread, because that may block. Heartbeats go on meanwhile. */
    void awaitFirstAssignment() {
        isJoining = true;
        SimulatedThread.await(() -> assignment != null && cluster.timeline().elapsedMs() >= dueMs);
        adopt(assignment);
        isJoining = false;
    }

    void withdraw() {
        staysOut = true;
        joinedAs = "";
        participant.lost();
    }

    void rejoin() {
        staysOut = false;
        assignment = null;
    }

    @Override
    public Optional<Peers> peers() {
        return Optional.of(new SimulatedPeers(cluster, client, this));
    }

    Map<String, byte[]> lead(Map<String, byte[]> members) {
        return participant.lead(members);
    }

    void send(int newGeneration, byte[] part) {
        assignment = new Assignment(newGeneration, part);
        dueMs = cluster.timeline().elapsedMs() + cluster.network().latencyMs();
    }

    private void adopt(Assignment received) {
        assignment = null;
        awaitsAssignment = false;
        if (generation >= 0 && !memberId.equals(joinedAs)) {
            participant.lost();
            memberSince = received.generation;
        }
        memberId = joinedAs;
        generation = received.generation;
        participant.assigned(generation, received.part);
    }

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int generation() {
        return generation;
    }

    @Override
    public int memberSince() {
        return memberSince;
    }

    @Override
    public Optional<String> instanceId() {
        return Optional.of(client.instanceId());
    }

    @Override
    public void requestRound() {
        wantsRound = true;
    }

    /** A join waits for no transaction here, as if each outlasted the limit. */
    @Override
    public Optional<Runnable> delayRebalance() {
        return awaitsAssignment ? Optional.empty() : Optional.of(() -> {});
    }

    @Override
    public void confirm(int usedGeneration) {
        if (!group().contains(memberId)) {
            throw new MemberExpelledException(groupId, memberId);
        }
    }

    @Override
    public void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read) {
        // the model has no former coordinators
    }

    @Override
    public void suspend() {
        close();
    }

    @Override
    public void close() {
        if (isRunning()) {
            group().leave(joinedAs);
        }
        isClosed = true;
    }

    private record Assignment(int generation, byte[] part) {}
}
