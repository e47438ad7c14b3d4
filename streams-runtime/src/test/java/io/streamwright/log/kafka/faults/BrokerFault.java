package io.streamwright.log.kafka.faults;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.internals.Topic;

/**
 * A time in which broker 2 of a {@link FaultyCluster} falls behind the cluster, so that clients get stale answers from it.
 *
 * @param role the partitions that it leads when the fault begins
 */
record BrokerFault(Kind kind, Role role, Duration length) {
    /** The controller moves the leaders of a broker that it has not heard from for this time. */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(4);

    private static final int BROKER = 2;
    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(3);

    enum Kind {
        CUT_OFF_FROM_CONTROLLER,
        CUT_OFF_FROM_FOLLOWERS,
        CUT_OFF_FROM_BOTH,
        PAUSED
    }

    enum Role {
        TRANSACTION_LOG(partition -> partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)),
        GROUP_OFFSETS(partition -> partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)),
        RECORDS(partition -> !Topic.isInternal(partition.topic())),
        HALF(partition -> partition.partition() % 2 == 0),
        ALL(_ -> true);

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final Predicate<TopicPartition> leads;

        Role(Predicate<TopicPartition> leads) {
            this.leads = leads;
        }
    }

    /** Draws a fault. Most of them outlast the broker's session. */
    static BrokerFault draw(RandomGenerator random) {
        return new BrokerFault(
                Kind.values()[random.nextInt(Kind.values().length)],
                Role.values()[random.nextInt(Role.values().length)],
                Duration.ofSeconds(random.nextInt(2, 15)));
    }

    /** Returns when the fault is over, and all replicas are in sync again. */
    void strike(FaultyCluster cluster) {
        giveRole(cluster);
        Runnable last = () -> Uninterruptibles.sleepUninterruptibly(length);
        switch (kind) {
            case CUT_OFF_FROM_CONTROLLER -> cluster.cutOffFromController(last);
            case CUT_OFF_FROM_FOLLOWERS -> cluster.cutOffFromFollowers(BROKER, last);
            case CUT_OFF_FROM_BOTH -> cluster.cutOffFromController(() -> cluster.cutOffFromFollowers(BROKER, last));
            case PAUSED -> cluster.pause(BROKER, length);
        }
        awaitInSync(cluster);
    }

    private void giveRole(FaultyCluster cluster) {
        Admin admin = cluster.admin();
        Map<TopicPartition, List<Integer>> replicas = Maps.toMap(
                awaitInSync(cluster).keySet(),
                partition ->
                        role.leads.test(partition) ? FaultyCluster.BROKER_IDS.reversed() : FaultyCluster.BROKER_IDS);
        Futures.getUnchecked(admin.alterPartitionReassignments(
                        Maps.transformValues(replicas, ids -> Optional.of(new NewPartitionReassignment(ids))))
                .all());
        await("the leaders of " + this)
                .atMost(RECOVERY_LIMIT)
                .ignoreExceptions()
                .until(() -> {
                    admin.electLeaders(ElectionType.PREFERRED, replicas.keySet())
                            .partitions()
                            .get();
                    Map<TopicPartition, TopicPartitionInfo> now = describe(cluster);
                    return replicas.entrySet().stream()
                            .allMatch(
                                    wanted -> now.get(wanted.getKey()).leader().id()
                                            == wanted.getValue().getFirst());
                });
    }

    private static Map<TopicPartition, TopicPartitionInfo> awaitInSync(FaultyCluster cluster) {
        return await("all replicas")
                .atMost(RECOVERY_LIMIT)
                .ignoreExceptions()
                .until(
                        () -> describe(cluster),
                        all -> all.values().stream()
                                .allMatch(info ->
                                        info.isr().size() == info.replicas().size()));
    }

    private static Map<TopicPartition, TopicPartitionInfo> describe(FaultyCluster cluster) {
        Map<TopicPartition, TopicPartitionInfo> all = new HashMap<>();
        Futures.getUnchecked(cluster.admin().describeTopics(cluster.topics()).allTopicNames())
                .forEach((topic, described) -> described
                        .partitions()
                        .forEach(info -> all.put(new TopicPartition(topic, info.partition()), info)));
        return all;
    }
}
