package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for members with an incompatible protocol, such as Kafka Streams instances, to leave the group.
 *
 * <p>Kafka Streams does not leave the group on close, so stopped instances remain until their sessions expire. Any
 * member that stays longer is considered to be running.
 *
 * <p>Confined to the membership thread, except for {@link #isWaiting()}.
 */
final class OtherMembers {
    private static final Logger LOG = LoggerFactory.getLogger(OtherMembers.class);
    /** Kafka's default {@code session.timeout.ms}. */
    private static final Duration USUAL_SESSION = Duration.ofSeconds(45);
    /** Allowance for the broker to notice an expired session. */
    private static final Duration MARGIN = Duration.ofSeconds(15);

    private static final String KAFKA_STREAMS_PROTOCOL = "stream";
    private static final Pattern KAFKA_STREAMS_CLIENT = Pattern.compile(".*-StreamThread-\\d+-consumer");

    private static final long NOBODY = -1;

    private final String groupId;
    private final Supplier<ConsumerGroupDescription> group;
    private final Duration limit;
    private final Clock clock;
    private long metNanos = NOBODY;
    private boolean hasJoined;

    /** Set when the group was found free of Kafka Streams, until a join is rejected. A join takes several polls. */
    private boolean mayTry;
    // Volatile: written by the membership thread, read by the joining thread.
    private volatile boolean isWaiting;

    /**
     * Creates a tracker of the wait for incompatible members, such as Kafka Streams instances, to leave the group.
     *
     * @param group asks the coordinator for the group's members
     * @param session this member's {@code session.timeout.ms}, which the others probably share
     */
    OtherMembers(String groupId, Supplier<ConsumerGroupDescription> group, Duration session, Clock clock) {
        this.groupId = groupId;
        this.group = group;
        this.limit = (session.compareTo(USUAL_SESSION) > 0 ? session : USUAL_SESSION).plus(MARGIN);
        this.clock = clock;
    }

    /**
     * Returns whether to put off the first join because Kafka Streams is still in the group. The consumer would log each
     * rejected join as a fatal error. In doubt, and when the wait is over, the join is tried, so only the broker refuses.
     */
    boolean shouldDelayJoin() {
        mayTry = mayTry || hasJoined || !hasKafkaStreams();
        if (mayTry) {
            return false;
        }
        startWaiting();
        return !isOverdue();
    }

    private boolean hasKafkaStreams() {
        try {
            ConsumerGroupDescription found = group.get();
            String protocol = found.partitionAssignor(); // empty during a rebalance, as after the first member has left
            return found.members().stream()
                    .anyMatch(member -> protocol.isEmpty()
                            ? KAFKA_STREAMS_CLIENT.matcher(member.clientId()).matches()
                            : protocol.equals(KAFKA_STREAMS_PROTOCOL));
        } catch (RuntimeException unknown) { // also of a supplied admin client that lacks the call
            LOG.debug("group {} is new, or cannot be described", groupId, unknown);
            return false;
        }
    }

    /**
     * Records that a join was rejected because of incompatible members.
     *
     * @throws InconsistentGroupProtocolException if they have outlasted their session timeout
     */
    void met(InconsistentGroupProtocolException refusal) {
        mayTry = false;
        startWaiting();
        if (isOverdue()) {
            isWaiting = false;
            throw new InconsistentGroupProtocolException(
                    "group " + groupId + " has running members that are not Streamwright instances: "
                            + names()
                            + "; an application runs on Kafka Streams or here, never on both: stop these instances first, or"
                            + " use another application.id",
                    refusal);
        }
    }

    private void startWaiting() {
        if (!isWaiting) {
            isWaiting = true;
            metNanos = clock.nanoTime();
            LOG.warn(
                    "group {} has members that are not Streamwright instances: {}. If these instances were stopped "
                            + "without leaving the group, as KafkaStreams.close() does, this one joins when their sessions are "
                            + "over, and waits {} s at most. To save the time, close them with "
                            + "CloseOptions.groupMembershipOperation(LEAVE_GROUP), or remove them with "
                            + "Admin.removeMembersFromConsumerGroup",
                    groupId,
                    names(),
                    limit.toSeconds());
        }
    }

    private boolean isOverdue() {
        return clock.nanoTime() - metNanos > limit.toNanos();
    }

    private String names() {
        try {
            return group.get().members().stream()
                    .map(member -> member.clientId() + " on host " + member.host())
                    .collect(Collectors.joining(", "));
        } catch (ApiException notTold) {
            return "(the group could not be described: " + notTold.getMessage() + ")";
        }
    }

    /** Records that this member has joined the group, which ends any wait for incompatible members to leave. */
    void gone() {
        hasJoined = true;
        isWaiting = false;
    }

    boolean isWaiting() {
        return isWaiting;
    }
}
