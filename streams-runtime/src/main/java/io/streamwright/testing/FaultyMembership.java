package io.streamwright.testing;

import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.Peers;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Injects faults into the calls that end a group membership. */
record FaultyMembership(GroupMembership membership, Faults faults) implements GroupMembership {

    @Override
    public String groupId() {
        return membership.groupId();
    }

    @Override
    public String memberId() {
        return membership.memberId();
    }

    @Override
    public int generation() {
        return membership.generation();
    }

    @Override
    public int memberSince() {
        return membership.memberSince();
    }

    @Override
    public Optional<String> instanceId() {
        return membership.instanceId();
    }

    @Override
    public Optional<Peers> peers() {
        return membership.peers();
    }

    @Override
    public void requestRound() {
        membership.requestRound();
    }

    @Override
    public void confirm(int usedGeneration) {
        membership.confirm(usedGeneration);
    }

    @Override
    public void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read) {
        membership.confirmOffsets(partitions, read);
    }

    @Override
    public void suspend() {
        faults.run(Invocation.of(LogCall.LEAVE), membership::suspend);
    }

    @Override
    public Optional<Runnable> delayRebalance() {
        return membership.delayRebalance();
    }

    @Override
    public void close() {
        faults.run(Invocation.of(LogCall.LEAVE), membership::close);
    }
}
