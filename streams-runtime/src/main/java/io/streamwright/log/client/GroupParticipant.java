package io.streamwright.log.client;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The callbacks through which a group member takes part in rebalances.
 *
 * <p>Each rebalance starts a generation: all members send their metadata, the leader computes the assignments, and each
 * member receives its own. Metadata and assignments are opaque to the log.
 *
 * <p>Methods are called by one thread at a time: the membership's thread, or the one that requested the rebalance. They
 * must return quickly, because the whole group waits for them.
 */
public interface GroupParticipant {

    /**
     * Returns this member's metadata for the leader as a rebalance starts. The member keeps its assignment meanwhile.
     */
    byte[] introduce();

    /**
     * Computes the assignments; called on the group leader.
     *
     * @param members each member's metadata, by member id
     * @return each member's assignment, by member id
     */
    Map<String, byte[]> lead(Map<String, byte[]> members);

    /**
     * Returns the partitions that each member reads, by member id; called on the group leader after {@link #lead}. They
     * appear in tools such as {@code kafka-consumer-groups}, and do not decide what a member reads.
     *
     * @param members the argument of {@code lead}
     * @param assignments the result of {@code lead}
     */
    Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments);

    /**
     * Called when a rebalance that includes this member has completed.
     *
     * @param generation the new generation
     * @param part this member's assignment
     */
    void assigned(int generation, byte[] part);

    /** Returns whether this member needs another rebalance. Polled about once a second. */
    boolean wantsRound();

    /**
     * Returns whether this member cannot do its share of the work at present. If the group has another member, this one
     * then {@linkplain #lost loses} its work and leaves, until it can work again. Polled about once a second.
     */
    boolean isUnableToWork();

    /**
     * Called when this member was expelled: its work may have been reassigned, and its commits are rejected. The
     * membership rejoins automatically as a new member, and may already have done so.
     */
    void lost();

    /**
     * Called when the broker denies the group member access that it had before, for example because an ACL was removed.
     *
     * @param cause describes the missing permission
     * @return true to retry; false to end the membership, in which case this method must have handled the failure
     */
    boolean refused(RuntimeException cause);

    /** Called when the membership has failed permanently. */
    void failed(RuntimeException cause);
}
