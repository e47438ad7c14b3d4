package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.function.Supplier;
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

    private static final long NOBODY = -1;

    private final String groupId;
    private final Supplier<String> names;
    private final Duration limit;
    private final Clock clock;
    private long metNanos = NOBODY;
    // Volatile: written by the membership thread, read by the joining thread.
    private volatile boolean isWaiting;

    /**
     * Creates a tracker of the wait for incompatible members, such as Kafka Streams instances, to leave the group.
     *
     * @param names lists the group's members, for messages
     * @param session this member's {@code session.timeout.ms}, which the others probably share
     */
    OtherMembers(String groupId, Supplier<String> names, Duration session, Clock clock) {
        this.groupId = groupId;
        this.names = names;
        this.limit = (session.compareTo(USUAL_SESSION) > 0 ? session : USUAL_SESSION).plus(MARGIN);
        this.clock = clock;
    }

    /**
     * Records that a join was rejected because of incompatible members.
     *
     * @throws InconsistentGroupProtocolException if they have outlasted their session timeout
     */
    void met(InconsistentGroupProtocolException refusal) {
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
                    names.get(),
                    limit.toSeconds());
        } else if (clock.nanoTime() - metNanos > limit.toNanos()) {
            isWaiting = false;
            throw new InconsistentGroupProtocolException(
                    "group " + groupId + " has running members that are not Streamwright instances: "
                            + names.get()
                            + "; an application runs on Kafka Streams or here, never on both: stop these instances first, or"
                            + " use another application.id",
                    refusal);
        }
    }

    /** Records that this member has joined the group, which ends any wait for incompatible members to leave. */
    void gone() {
        isWaiting = false;
    }

    boolean isWaiting() {
        return isWaiting;
    }
}
