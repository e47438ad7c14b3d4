package io.streamwright.log.kafka;

import io.streamwright.KafkaClientSupplier;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.Peers;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reaches the other members of a consumer group. Removing one takes only the ACL that joining takes. Thread-safe. */
record KafkaPeers(
        GroupMembership member,
        MemberRebalances rebalances,
        Runnable wakeMember,
        KafkaLogSettings settings,
        KafkaClientSupplier clients,
        Admin admin)
        implements Peers {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaPeers.class);

    /** Short, so that a removal is not sent long after its reason has passed. */
    private static final int TIMEOUT_MS = 2_000;

    private static final long UNUSED_PRODUCER_ID = Long.MAX_VALUE;

    @Override
    public CompletableFuture<Boolean> exist() {
        return describeGroup()
                .thenApply(group -> group.members().stream()
                        .map(MemberDescription::groupInstanceId)
                        .anyMatch(id -> id.isPresent() && !id.equals(member.instanceId())));
    }

    private CompletableFuture<ConsumerGroupDescription> describeGroup() {
        var options = new DescribeConsumerGroupsOptions().timeoutMs(TIMEOUT_MS);
        return plain(admin.describeConsumerGroups(Set.of(member.groupId()), options)
                        .all())
                .thenApply(groups -> Objects.requireNonNull(groups.get(member.groupId())));
    }

    @Override
    public Channel connect(TopicSpec topic) {
        TopicDescription found;
        try {
            found = describe(topic.name());
        } catch (UnknownTopicOrPartitionException missing) {
            found = create(topic);
        }
        // Checked here, because the clients would log an error for each refusal.
        Set<AclOperation> allowed = found.authorizedOperations();
        if (allowed != null
                && !allowed.isEmpty()
                && !allowed.containsAll(Set.of(AclOperation.READ, AclOperation.WRITE))) {
            throw new TopicAuthorizationException(Set.of(topic.name()));
        }
        if (found.partitions().size() < topic.partitions()) {
            LOG.warn(
                    "topic {} has fewer than {} partitions, as when brokers have created it after a deletion. Add partitions, and set {}",
                    topic.name(),
                    topic.partitions(),
                    topic.config());
        }
        return new KafkaChannel(
                settings,
                clients,
                found.partitions().stream()
                        .limit(topic.partitions())
                        .map(partition -> new TopicPartition(topic.name(), partition.partition()))
                        .toList());
    }

    private TopicDescription describe(String topic) {
        var options =
                new DescribeTopicsOptions().includeAuthorizedOperations(true).timeoutMs(TIMEOUT_MS);
        return KafkaFailures.await(admin.describeTopics(Set.of(topic), options).topicNameValues(), topic);
    }

    private TopicDescription create(TopicSpec spec) {
        NewTopic topic = new NewTopic(spec.name(), Optional.of(spec.partitions()), settings.replicationFactor())
                .configs(spec.config());
        try {
            KafkaFailures.await(admin.createTopics(Set.of(topic)).all());
        } catch (TopicExistsException byPeer) {
            return describe(spec.name());
        }
        return describe(spec.name());
    }

    @Override
    public CompletableFuture<Boolean> remove(String instanceId, String memberId) {
        int generation = member.generation();
        return describeGroup().thenCompose(group -> {
            boolean isListed = group.members().stream()
                    .anyMatch(other -> other.consumerId().equals(memberId));
            CompletableFuture<Boolean> removal =
                    isListed ? remove(instanceId) : CompletableFuture.completedFuture(false);
            return removal.thenApply(removed -> {
                if (isListed || VersionedCalls.isPreparingRebalance(group)) {
                    rebalances.wantAfter(generation); // sooner than the coordinator would announce it
                    wakeMember.run();
                }
                return removed;
            });
        });
    }

    private CompletableFuture<Boolean> remove(String instanceId) {
        var peer = new MemberToRemove(instanceId);
        var options = new RemoveMembersFromConsumerGroupOptions(Set.of(peer));
        options.reason("failover by instance " + member.instanceId().orElseThrow());
        options.timeoutMs(TIMEOUT_MS);
        return plain(admin.removeMembersFromConsumerGroup(member.groupId(), options)
                        .memberResult(peer))
                .handle((_, failure) -> {
                    if (failure != null && !(KafkaFailures.of(failure) instanceof UnknownMemberIdException)) {
                        throw KafkaFailures.of(failure);
                    }
                    return failure == null;
                });
    }

    /** Lists no transactions: that request has a result for each broker, and needs no ACL. */
    @Override
    public CompletableFuture<Map<Integer, CompletableFuture<?>>> probeBrokers() {
        var options = new ListTransactionsOptions()
                .filterProducerIds(Set.of(UNUSED_PRODUCER_ID))
                .timeoutMs(TIMEOUT_MS);
        return plain(admin.listTransactions(options).byBrokerId()).thenApply(byBroker -> {
            Map<Integer, CompletableFuture<?>> responses = new HashMap<>();
            byBroker.forEach((broker, response) -> responses.put(broker, plain(response)));
            return responses;
        });
    }

    private static <T> CompletableFuture<T> plain(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture();
    }

    @Override
    public void withdraw() {
        rebalances.stayOut(true);
        wakeMember.run();
    }

    @Override
    public void rejoin() {
        rebalances.stayOut(false);
    }
}
