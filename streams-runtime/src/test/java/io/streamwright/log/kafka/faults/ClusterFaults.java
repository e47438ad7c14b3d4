package io.streamwright.log.kafka.faults;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.log.kafka.faults.WireProxy.Fate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Disturbs one user's connections, logins, quotas, leaders and coordinators, on a thread of its own, until it is closed. */
final class ClusterFaults implements AutoCloseable {
    private static final double CHANCE_OF_A_REQUEST = 0.03;
    private static final int MAX_PAUSE_MS = 3_000;
    private static final double QUOTA_BYTES_PER_SECOND = 30_000;
    private static final List<Duration> DELAYS =
            List.of(Duration.ofMillis(300), Duration.ofSeconds(2), Duration.ofSeconds(6));

    private final FaultyCluster cluster;
    private final Admin admin;
    private final String user;
    private final Random random;
    private final FaultCounts counts;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<?> ended;

    /** @param user also a part of the names of its topics */
    ClusterFaults(FaultyCluster cluster, String user, long seed, FaultCounts counts) {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.user = user;
        this.random = new Random(seed);
        this.counts = counts;
        this.ended = CompletableFuture.runAsync(this::run, task -> new Thread(task, user + "-faults").start());
    }

    /** Draws the fate of a request: its connection drops before or after the broker has acted, or its response is late. */
    static Fate fateOf(ApiKeys type, FaultDraw draw, FaultCounts counts) {
        return draw.next("wire " + type.name, CHANCE_OF_A_REQUEST)
                .map(fault -> switch (fault.oneOf(List.of(0, 1, 2))) {
                    case 0 -> fault.strike(false, Fate.REQUEST_LOST);
                    case 1 -> fault.strike(true, Fate.RESPONSE_LOST);
                    default -> {
                        counts.happened(type == ApiKeys.FETCH ? "slow fetches" : "other slow responses");
                        yield Fate.delayed(fault.oneOf(DELAYS));
                    }
                })
                .orElse(Fate.DELIVERED);
    }

    private void run() {
        while (!pause()) {
            switch (random.nextInt(4)) {
                case 0 -> refuseLogins();
                case 1 -> throttle();
                case 2 -> moveLeader("moves of a leader", topics(user));
                default -> moveLeader("moves of a coordinator", topics("__"));
            }
        }
    }

    /** Lets a random time pass, and returns whether the faults have ended. */
    private boolean pause() {
        return Uninterruptibles.awaitUninterruptibly(closed, Duration.ofMillis(random.nextInt(MAX_PAUSE_MS)));
    }

    private void refuseLogins() {
        int broker = oneOf(FaultyCluster.BROKER_IDS);
        cluster.refuseLogins(broker, user, true);
        pause();
        cluster.refuseLogins(broker, user, false);
        counts.happened("outages of the logins at one broker");
    }

    private void throttle() {
        setQuota(QUOTA_BYTES_PER_SECOND);
        pause();
        setQuota(null);
        counts.happened("times under a quota");
    }

    private void setQuota(@Nullable Double bytesPerSecond) {
        var alteration = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)),
                List.of(
                        new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond),
                        new ClientQuotaAlteration.Op("consumer_byte_rate", bytesPerSecond)));
        Futures.getUnchecked(admin.alterClientQuotas(List.of(alteration)).all());
    }

    private List<String> topics(String part) {
        return cluster.topics().stream()
                .filter(name -> name.contains(part))
                .sorted()
                .toList();
    }

    private void moveLeader(String event, List<String> topics) {
        if (topics.isEmpty()) {
            return;
        }
        String topic = oneOf(topics);
        try {
            TopicPartitionInfo info = oneOf(
                    Futures.getUnchecked(admin.describeTopics(Set.of(topic)).allTopicNames())
                            .get(topic)
                            .partitions());
            var partition = new TopicPartition(topic, info.partition());
            var reversed = new NewPartitionReassignment(Lists.reverse(Lists.transform(info.replicas(), Node::id)));
            Futures.getUnchecked(admin.alterPartitionReassignments(Map.of(partition, Optional.of(reversed)))
                    .all());
            Optional<Throwable> refusal = Futures.getUnchecked(
                            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                                    .partitions())
                    .get(partition);
            counts.happened(refusal.isEmpty() ? event : "moves that were not possible");
        } catch (RuntimeException failure) {
            if (!(failure.getCause() instanceof UnknownTopicOrPartitionException)) { // a restore deletes topics
                throw failure;
            }
            counts.happened("moves that were not possible");
        }
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Ends the present fault, and starts no other. */
    @Override
    public void close() {
        closed.countDown();
        ended.join();
    }
}
