package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the brokers what this client's ACLs allow (KIP-430). Unlike a refused request, an operation that is missing from
 * the response is no denial in their audit log. Thread-safe.
 *
 * <p>The application asks before it uses an optional ACL. The audit log can still have denials:
 *
 * <ul>
 *   <li>for each purge without DELETE;
 *   <li>for aborts and slow commits without DESCRIBE on {@code __consumer_offsets};
 *   <li>for the application's own {@code -streamwright-} topics, if its ACLs do not cover them;
 *   <li>once per start of a topology with windows or repartitions, which reads a broker setting;
 *   <li>before Kafka 4.1, once per start for each transactional id of another user.
 * </ul>
 */
record AuthorizedOperations(Admin admin, NewTopics newTopics) {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizedOperations.class);

    static final String OFFSETS_TOPIC = "__consumer_offsets";

    /** Few applications may describe Kafka's own topics, and a listing leaves them out without a denial. */
    static boolean listsInternal(Admin admin, String topic) {
        return await(listInternal(admin, topic));
    }

    /** As {@link #listsInternal}, without waiting. */
    static KafkaFuture<Boolean> listInternal(Admin admin, String topic) {
        return admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .thenApply(names -> names.contains(topic));
    }

    /** Implements {@link io.streamwright.log.client.LogAdmin#authorizedOperations}. */
    Optional<Set<AclOperation>> of(ResourceType type, String name) {
        try {
            return switch (type) {
                case TOPIC ->
                    name.equals(OFFSETS_TOPIC) && !listsInternal(admin, name) ? Optional.of(Set.of()) : ofTopic(name);
                case GROUP -> ofGroup(name);
                case CLUSTER ->
                    Optional.ofNullable(
                            await(admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                                    .authorizedOperations()));
                default -> Optional.empty();
            };
        } catch (AuthorizationException hidden) {
            return Optional.of(Set.of());
        } catch (UnsupportedVersionException unknown) {
            return Optional.empty();
        }
    }

    private Optional<Set<AclOperation>> ofTopic(String topic) {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        return reported(newTopics
                .ask(
                        topic,
                        () -> await(admin.describeTopics(Set.of(topic), options).topicNameValues(), topic))
                .authorizedOperations());
    }

    private Optional<Set<AclOperation>> ofGroup(String group) {
        var options = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
        try {
            return reported(
                    await(admin.describeConsumerGroups(Set.of(group), options).describedGroups(), group)
                            .authorizedOperations());
        } catch (GroupIdNotFoundException notYet) {
            return deniesRead(group) ? Optional.of(Set.of(AclOperation.DESCRIBE)) : Optional.empty();
        }
    }

    /** A description proves DESCRIBE, so one without any operation comes from a service that leaves the field out. */
    static Optional<Set<AclOperation>> reported(@Nullable Set<AclOperation> operations) {
        return Optional.ofNullable(operations).filter(allowed -> !allowed.isEmpty());
    }

    /** Removes a member that does not exist, which takes READ and changes nothing. */
    private boolean deniesRead(String group) {
        var nobody = new RemoveMembersFromConsumerGroupOptions(Set.of(new MemberToRemove("streamwright-acl-check")));
        try {
            await(admin.removeMembersFromConsumerGroup(group, nobody).all());
            return false;
        } catch (ApiException expected) {
            LOG.debug("checked READ on group {}", group, expected);
            return expected instanceof AuthorizationException;
        }
    }
}
