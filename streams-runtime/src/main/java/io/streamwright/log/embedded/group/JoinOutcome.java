package io.streamwright.log.embedded.group;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.jspecify.annotations.Nullable;

/** A group's response to a join request. */
public sealed interface JoinOutcome {

    /** Returns the exception that a Kafka client would throw; null for a success. */
    default @Nullable KafkaException error(String groupId) {
        return null;
    }

    /**
     * The group has a new generation with one member.
     *
     * @param member the member's id and generation
     */
    record Joined(GroupMember member) implements JoinOutcome {}

    /** The group already has its one member, {@code memberId}. */
    record Full(String memberId) implements JoinOutcome {
        @Override
        public KafkaException error(String groupId) {
            return new GroupMaxSizeReachedException("group " + groupId + " has the member " + memberId
                    + ", and the embedded log allows one: close it first, or use another application id");
        }
    }
}
