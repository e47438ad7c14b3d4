package io.streamwright.log.kafka;

import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.loop.Clock;
import io.streamwright.settings.Strictness;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks this client's consumer group memberships, at most one per group.
 *
 * <p>In a group that allows only one member, a second is rejected before it can trigger a rebalance. If two join at
 * once, both pass this check and the assignor picks one.
 *
 * <p>Thread-safe.
 */
final class GroupMemberships implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMemberships.class);

    private final KafkaLogSettings settings;
    private final KafkaClients clients;
    private final Admin admin;
    private final Clock clock;
    private final Map<String, Membership> taken = new ConcurrentHashMap<>();
    private final FurtherAdmin confirmer;

    GroupMemberships(KafkaLogSettings settings, KafkaClients clients, Admin admin, Clock clock) {
        this.settings = settings;
        this.clients = clients;
        this.admin = admin;
        this.clock = clock;
        this.confirmer = new FurtherAdmin(clients, "member", settings.admin());
    }

    /**
     * Joins a consumer group as its only member.
     *
     * @throws GroupMaxSizeReachedException if it already has a member, other than an earlier run with the same {@code
     *     group.instance.id}
     */
    GroupMembership take(MemberOptions options) {
        return take(
                options, new MemberRebalances("streamwright-one", new ActiveMemberElection(options.groupId())), true);
    }

    /** Joins a consumer group that may have several members, with {@code participant} as the rebalance callbacks. */
    GroupMembership share(MemberOptions options, GroupParticipant participant) {
        return take(options, new MemberRebalances(GroupAssignor.PROTOCOL, participant), false);
    }

    private GroupMembership take(MemberOptions options, MemberRebalances rebalances, boolean exclusive) {
        String groupId = options.groupId();
        if (groupId.isEmpty()) {
            throw new InvalidGroupIdException("empty group id");
        }
        Membership entry = new Membership();
        if (taken.putIfAbsent(groupId, entry) != null) {
            throw full(groupId, "this client is a member itself");
        }
        boolean done = false;
        try {
            entry.identity = Optional.ofNullable(options.home()).flatMap(this::identityIn);
            Optional<String> instanceId = instanceId(entry);
            if (exclusive) {
                requireFree(groupId, instanceId);
            }
            OtherMembers others = new OtherMembers(
                    groupId, () -> KafkaMembership.describeGroup(admin, groupId), settings.sessionTimeout(), clock);
            KafkaMembership membership = KafkaMembership.join(
                    settings,
                    clients,
                    admin,
                    this::confirmer,
                    options,
                    instanceId,
                    entry.identity.filter(stored -> instanceId.equals(Optional.of(stored.instanceId()))),
                    rebalances,
                    others,
                    () -> leave(groupId, entry));
            entry.membership = Optional.of(membership);
            done = true;
            return membership;
        } finally {
            if (!done) {
                leave(groupId, entry);
            }
        }
    }

    /**
     * Returns the {@code group.instance.id} for static membership: the configured one, otherwise the one stored in the
     * state directory; empty if there is neither.
     */
    private Optional<String> instanceId(Membership entry) {
        Object configured = settings.member("", Optional.empty()).get(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        return configured == null
                ? entry.identity.map(MemberIdentity::instanceId)
                : Optional.of(String.valueOf(configured));
    }

    /** Without persistent stores Kafka Streams needs no directory, and a member without an identity is a dynamic one. */
    private Optional<MemberIdentity> identityIn(Path home) {
        try {
            return MemberIdentity.in(home);
        } catch (InvalidConfigurationException unusable) {
            Strictness.of(settings.config()).reject(unusable);
            return Optional.empty();
        }
    }

    private void requireFree(String groupId, Optional<String> instanceId) {
        try {
            for (MemberDescription member : KafkaFailures.await(
                            admin.describeConsumerGroups(Set.of(groupId)).describedGroups(), groupId)
                    .members()) {
                if (instanceId.isEmpty() || !member.groupInstanceId().equals(instanceId)) {
                    throw full(groupId, "its member is " + member.clientId() + " on host " + member.host());
                }
            }
        } catch (GroupIdNotFoundException free) {
            return;
        } catch (GroupAuthorizationException refused) {
            throw AclFailures.of(settings.admin()).explainGroup(refused, groupId);
        }
    }

    private static GroupMaxSizeReachedException full(String groupId, String who) {
        return new GroupMaxSizeReachedException("group " + groupId + " allows one active member and already has one: "
                + who + "; close it first, or use another application id; if it has crashed, wait for its "
                + "session.timeout.ms, or start with its state.dir to replace it at once");
    }

    private void leave(String groupId, Membership entry) {
        if (entry.left.compareAndSet(false, true)) {
            taken.remove(groupId, entry);
            entry.identity.ifPresent(MemberIdentity::close);
        }
    }

    List<KafkaMembership> all() {
        return taken.values().stream()
                .flatMap(entry -> entry.membership.stream())
                .toList();
    }

    /** Closes all memberships of this client. */
    @Override
    public void close() {
        taken.values().forEach(entry -> entry.membership.ifPresent(KafkaMembership::close));
        confirmer.close();
    }

    private Admin confirmer() {
        try {
            return confirmer.get();
        } catch (KafkaException failure) {
            LOG.debug("the membership is confirmed with the first admin client", failure);
            return admin;
        }
    }

    /**
     * The static identity and the group consumer of one member. They are set as joining proceeds, so that closing the
     * client from another thread releases those that exist.
     */
    private static final class Membership {
        private final AtomicBoolean left = new AtomicBoolean();
        // Volatile: read by the thread that closes the client.
        private volatile Optional<MemberIdentity> identity = Optional.empty();
        private volatile Optional<KafkaMembership> membership = Optional.empty();
    }
}
