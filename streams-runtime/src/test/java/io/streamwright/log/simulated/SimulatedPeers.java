package io.streamwright.log.simulated;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.Peers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The heartbeats of one member, in one partition, and its requests about other members. Responses take no time. */
record SimulatedPeers(SimulatedCluster cluster, SimulatedClient client, SimulatedMember member) implements Peers {
    @Override
    public CompletableFuture<Boolean> exist() {
        return CompletableFuture.completedFuture(
                !Set.of(client.instanceId()).containsAll(member.group().instanceIds()));
    }

    @Override
    public Channel connect(TopicSpec topic) {
        List<Message> log = cluster.heartbeats(member.groupId());
        return new Channel() {
            private int position = log.size();

            @Override
            public void send(byte[] message) {
                if (client.isRunning() && !client.losesHeartbeats()) {
                    log.add(new Message(0, ByteBuffer.wrap(message)));
                }
            }

            @Override
            public List<Message> poll(Duration maxWait) {
                List<Message> unread = List.copyOf(log.subList(position, log.size()));
                position = log.size();
                return unread;
            }

            @Override
            public long throttleTimeMs() {
                return client.throttleTimeMs();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public CompletableFuture<Boolean> remove(String instanceId, String memberId) {
        boolean isListed = member.group().contains(memberId);
        if (isListed) {
            cluster.timeline().note(client.instanceId() + " removes " + memberId);
            member.group().remove(instanceId);
        }
        return CompletableFuture.completedFuture(isListed);
    }

    @Override
    public CompletableFuture<Map<Integer, CompletableFuture<?>>> probeBrokers() {
        CompletableFuture<?> response = CompletableFuture.completedFuture(true);
        return CompletableFuture.completedFuture(
                Map.of(1, response, 2, client.isCutOff() ? new CompletableFuture<>() : response));
    }

    @Override
    public void withdraw() {
        cluster.timeline().note(client.instanceId() + " withdraws");
        member.withdraw();
    }

    @Override
    public void rejoin() {
        member.rejoin();
    }
}
