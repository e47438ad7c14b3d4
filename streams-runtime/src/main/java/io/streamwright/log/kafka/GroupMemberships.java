package io.streamwright.log.kafka;

import io.streamwright.log.GroupMembership;
import io.streamwright.log.GroupParticipant;
import io.streamwright.log.MemberOptions;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.errors.InvalidGroupIdException;

/**
 * Tracks this client's group memberships, at most one per group.
 *
 * <p>A second member of an exclusive group is rejected before it can trigger a rebalance. If two join at once, both
 * pass this check and the assignor picks one.
 *
 * <p>Thread-safe.
 */
final class GroupMemberships implements AutoCloseable {
    private final KafkaLogSettings settings;
    private final Admin admin;
    private final Clock clock;
    private final Map<String, Seat> taken = new ConcurrentHashMap<>();

    GroupMemberships(KafkaLogSettings settings, Admin admin, Clock clock) {
        this.settings = settings;
        this.admin = admin;
        this.clock = clock;
    }

    /**
     * Joins a group exclusively.
     *
     * @throws GroupMaxSizeReachedException if it has a member other than this one's previous incarnation
     */
    GroupMembership take(MemberOptions options) {
        return take(
                options, new MemberRebalances("streamwright-one", new ActiveMemberElection(options.groupId())), true);
    }

    /** Joins a group whose members share work. */
    GroupMembership share(MemberOptions options, GroupParticipant participant) {
        return take(options, new MemberRebalances("streamwright", participant), false);
    }

    private GroupMembership take(MemberOptions options, MemberRebalances rounds, boolean alone) {
        String groupId = options.groupId();
        if (groupId.isEmpty()) {
            throw new InvalidGroupIdException("empty group id");
        }
        Seat seat = new Seat();
        if (taken.putIfAbsent(groupId, seat) != null) {
            throw full(groupId, "this client is a member itself");
        }
        boolean done = false;
        try {
            seat.identity = Optional.ofNullable(options.home()).flatMap(MemberIdentity::in);
            Optional<String> instanceId = instanceId(seat);
            if (alone) {
                requireFree(groupId, instanceId);
            }
            OtherMembers others = new OtherMembers(groupId, () -> membersOf(groupId), settings.sessionTimeout(), clock);
            KafkaMembership membership = KafkaMembership.join(
                    settings, admin, options, instanceId, rounds, others, () -> leave(groupId, seat));
            seat.membership = Optional.of(membership);
            if (!alone && instanceId.isPresent()) {
                // The broker may have returned the assignment of the previous incarnation, which may have crashed
                // during a task migration.
                membership.requestRound();
            }
            done = true;
            return membership;
        } finally {
            if (!done) {
                leave(groupId, seat);
            }
        }
    }

    /** A configured {@code group.instance.id} takes precedence over the stored one. */
    private Optional<String> instanceId(Seat seat) {
        Object configured = settings.member("", Optional.empty()).get(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        return configured == null
                ? seat.identity.map(MemberIdentity::instanceId)
                : Optional.of(String.valueOf(configured));
    }

    private String membersOf(String groupId) {
        try {
            return KafkaFailures.await(
                            admin.describeConsumerGroups(Set.of(groupId)).describedGroups(), groupId)
                    .members()
                    .stream()
                    .map(member -> member.clientId() + " on host " + member.host())
                    .collect(Collectors.joining(", "));
        } catch (ApiException notTold) {
            return "(the brokers do not say who: " + notTold.getMessage() + ")";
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
        return new GroupMaxSizeReachedException("group " + groupId + " has a member, and one at a time can be at work: "
                + who + "; close it first, or use another application id; if it has died, its place is free when its"
                + " session.timeout.ms is over, and at once for whoever is started with its state.dir");
    }

    private void leave(String groupId, Seat seat) {
        if (seat.left.compareAndSet(false, true)) {
            taken.remove(groupId, seat);
            seat.identity.ifPresent(MemberIdentity::close);
        }
    }

    /** Closes all memberships of this client. */
    @Override
    public void close() {
        taken.values().forEach(seat -> seat.membership.ifPresent(KafkaMembership::close));
    }

    /** The resources of one membership, set by the joining thread. */
    private static final class Seat {
        private final AtomicBoolean left = new AtomicBoolean();
        // Volatile: read by the thread that closes the client.
        private volatile Optional<MemberIdentity> identity = Optional.empty();
        private volatile Optional<KafkaMembership> membership = Optional.empty();
    }
}
