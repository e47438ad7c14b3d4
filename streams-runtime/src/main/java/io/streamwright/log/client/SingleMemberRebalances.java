package io.streamwright.log.client;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs the rebalances of a single-member group synchronously, with that member as leader.
 *
 * <p>Thread-safe: rebalances are serialized.
 *
 * @see EngineLog#join(MemberOptions, GroupParticipant)
 */
final class SingleMemberRebalances implements GroupMembership {
    private final GroupMembership member;
    private final GroupParticipant participant;

    SingleMemberRebalances(GroupMembership member, GroupParticipant participant) {
        this.member = member;
        this.participant = participant;
    }

    @Override
    public synchronized void requestRound() {
        Map<String, byte[]> parts = participant.lead(Map.of(memberId(), participant.introduce()));
        byte[] part = parts.get(memberId());
        if (part == null) {
            throw new IllegalStateException(
                    "group " + groupId() + ": the leader returned no assignment for the only member");
        }
        participant.assigned(generation(), part);
    }

    @Override
    public String groupId() {
        return member.groupId();
    }

    @Override
    public String memberId() {
        return member.memberId();
    }

    @Override
    public int generation() {
        return member.generation();
    }

    @Override
    public int memberSince() {
        return member.memberSince();
    }

    @Override
    public void confirm(int usedGeneration) {
        member.confirm(usedGeneration);
    }

    @Override
    public void suspend() {
        member.suspend();
    }

    @Override
    public Optional<String> instanceId() {
        return member.instanceId();
    }

    @Override
    public Optional<Peers> peers() {
        return member.peers();
    }

    @Override
    public Optional<Runnable> delayRebalance() {
        return member.delayRebalance();
    }

    @Override
    public void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read) {
        member.confirmOffsets(partitions, read);
    }

    @Override
    public void close() {
        member.close();
    }
}
