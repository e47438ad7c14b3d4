package io.streamwright.log.embedded.group;

import io.streamwright.log.embedded.group.GroupRecord.CoordinatorSeen;
import io.streamwright.log.embedded.group.GroupRecord.MembershipChanged;
import io.streamwright.log.embedded.group.GroupRecord.OffsetCommitted;
import io.streamwright.log.embedded.group.GroupRecord.OffsetRemoved;
import io.streamwright.log.embedded.group.GroupRecord.ProducerExpired;
import io.streamwright.log.embedded.group.GroupRecord.ProducerIdle;
import io.streamwright.log.embedded.group.GroupRecord.ProducerUpdated;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.GroupId;
import io.streamwright.log.embedded.protocol.MarkerOutcome;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a single-member group, whose offset commits are fenced by generation.
 *
 * <p>A group takes part in a transaction like a partition: it is added before its first offset and acknowledges the
 * marker.
 *
 * <p>Confined to one loop. The {@code decide} methods change nothing; only {@link #apply} does, in normal operation and
 * in recovery. All times come from the log's clock.
 */
public final class GroupState {
    private final GroupId id;
    private final GroupOffsets offsets;
    private int generation;
    private @Nullable String memberId;

    /** Creates an empty group, to which stored records can be applied. */
    public GroupState(GroupId id) {
        this.id = id;
        this.offsets = new GroupOffsets(id.name());
    }

    // ---- membership

    /**
     * Returns the state change and response for a request to join the group, which is rejected if it has another
     * member. A rejoin also starts a new generation.
     *
     * @param newMemberId not empty, and never used by another member
     */
    public Decision<GroupRecord, JoinOutcome> decideJoin(String newMemberId) {
        if (newMemberId.isEmpty()) {
            throw new IllegalArgumentException("empty member id for group " + id.name());
        }
        if (memberId != null && !memberId.equals(newMemberId)) {
            return Decision.reply(new JoinOutcome.Full(memberId));
        }
        int next = generation + 1;
        return Decision.write(
                List.of(new MembershipChanged(id.name(), next, newMemberId)),
                new JoinOutcome.Joined(new GroupMember(newMemberId, next)));
    }

    /**
     * Decides to remove a member that left or whose process ended.
     *
     * @return a decision whose outcome is whether it was the current member; if not, nothing changes
     */
    public Decision<GroupRecord, Boolean> decideLeave(String leavingMemberId) {
        return leavingMemberId.equals(memberId)
                ? Decision.write(List.of(new MembershipChanged(id.name(), generation, null)), true)
                : Decision.reply(false);
    }

    // ---- offsets

    /** Decides whether to accept a transactional offset commit. */
    public Decision<GroupRecord, TxnOffsetOutcome> decideTxnOffsets(TxnOffsets request, long nowMs) {
        GroupMember member = request.member();
        if (!member.equals(GroupMember.NONE)) {
            if (!member.memberId().equals(memberId)) {
                return Decision.reply(new TxnOffsetOutcome.UnknownMember(member.memberId()));
            }
            if (member.generation() != generation) {
                return Decision.reply(new TxnOffsetOutcome.IllegalGeneration(member.generation(), generation));
            }
        }
        return offsets.decideAdd(request, nowMs);
    }

    /**
     * Decides whether to accept a non-transactional offset commit.
     *
     * @param member the committer; {@link GroupMember#NONE} for a tool
     * @param committed the next offset to consume, by partition
     */
    public Decision<GroupRecord, CommitOutcome> decideCommit(
            GroupMember member, Map<TopicPartition, OffsetAndMetadata> committed) {
        boolean isTool = member.equals(GroupMember.NONE);
        if (isTool ? memberId != null : !member.memberId().equals(memberId)) {
            return Decision.reply(new CommitOutcome.UnknownMember(member.memberId()));
        }
        if (!isTool && member.generation() != generation) {
            return Decision.reply(new CommitOutcome.IllegalGeneration(member.generation(), generation));
        }
        return Decision.write(offsets.commitRecords(committed), new CommitOutcome.Committed());
    }

    /**
     * Returns the state changes for a transaction's end marker. A commit applies the transaction's offsets, unless ones
     * written later are already committed; an abort drops them.
     */
    public Decision<GroupRecord, MarkerOutcome> decideMarker(EndMarker marker, long nowMs) {
        return offsets.decideMarker(marker, nowMs);
    }

    /**
     * Decides to drop all offsets of a topic that was deleted, pending ones too.
     *
     * @return a decision whose outcome is how many committed offsets there were
     */
    public Decision<GroupRecord, Integer> decideTopicDeleted(String topic) {
        return offsets.decideTopicDeleted(topic);
    }

    /**
     * Decides to expire producers that have no transaction and were idle for {@code expiryMs}. A last write time in the
     * future is reset to now.
     *
     * @return a decision whose outcome is the number of expired producers
     */
    public Decision<GroupRecord, Integer> decideExpireProducers(long nowMs, long expiryMs) {
        return offsets.decideExpireProducers(nowMs, expiryMs);
    }

    // ---- state

    /**
     * Updates the group's in-memory state with a change that a {@code decide} method returned or that recovery read
     * from storage.
     *
     * @throws IllegalStateException if it contradicts earlier records, meaning a corrupt log; the state is unchanged
     */
    public void apply(GroupRecord record) {
        if (!record.groupId().equals(id.name())) {
            throw new IllegalStateException("group " + id.name() + " cannot take " + record);
        }
        record.match(new GroupRecord.Cases<@Nullable Void>() {
            @Override
            public @Nullable Void membershipChanged(MembershipChanged changed) {
                applyMembership(changed);
                return null;
            }

            @Override
            public @Nullable Void coordinatorSeen(CoordinatorSeen seen) {
                offsets.apply(seen);
                return null;
            }

            @Override
            public @Nullable Void offsetCommitted(OffsetCommitted committed) {
                offsets.apply(committed);
                return null;
            }

            @Override
            public @Nullable Void offsetRemoved(OffsetRemoved removed) {
                offsets.apply(removed);
                return null;
            }

            @Override
            public @Nullable Void producerUpdated(ProducerUpdated updated) {
                offsets.apply(updated);
                return null;
            }

            @Override
            public @Nullable Void producerIdle(ProducerIdle idle) {
                offsets.apply(idle);
                return null;
            }

            @Override
            public @Nullable Void producerExpired(ProducerExpired expired) {
                offsets.apply(expired);
                return null;
            }
        });
    }

    private void applyMembership(MembershipChanged changed) {
        if (changed.generation() < generation) {
            throw new IllegalStateException("group " + id.name() + " is in generation " + generation
                    + " and cannot take " + changed + ": its records are not those that were written");
        }
        generation = changed.generation();
        memberId = changed.memberId();
    }

    // ---- queries

    public GroupId id() {
        return id;
    }

    public int generation() {
        return generation;
    }

    /** Returns the member's id; empty if the group has none. */
    public Optional<String> memberId() {
        return Optional.ofNullable(memberId);
    }

    /** Returns the committed offsets of the partitions, or which of them a transaction may be about to change (KIP-447). */
    public FetchOutcome fetch(Set<TopicPartition> partitions) {
        return offsets.fetch(partitions);
    }

    /** Returns all committed offsets, whatever transactions are open. */
    public Map<TopicPartition, OffsetAndMetadata> committed() {
        return offsets.committed();
    }

    /**
     * Returns whether the producer has an open transaction in this group at this epoch, so that the coordinator need
     * not add the group to it again.
     */
    public boolean isOpen(ProducerIdentity producer) {
        return offsets.isOpen(producer);
    }

    /** Returns the producer states, sorted by producer id. */
    public List<GroupRecord.GroupProducer> producers() {
        return offsets.producers();
    }

    /** Returns the highest transaction coordinator epoch of the end markers that this group has applied. */
    public int coordinatorEpoch() {
        return offsets.coordinatorEpoch();
    }
}
