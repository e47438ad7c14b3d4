package io.streamwright.log.embedded.group;

import io.streamwright.log.embedded.group.GroupRecord.CoordinatorSeen;
import io.streamwright.log.embedded.group.GroupRecord.GroupProducer;
import io.streamwright.log.embedded.group.GroupRecord.MembershipChanged;
import io.streamwright.log.embedded.group.GroupRecord.OffsetCommitted;
import io.streamwright.log.embedded.group.GroupRecord.OffsetRemoved;
import io.streamwright.log.embedded.group.GroupRecord.ProducerExpired;
import io.streamwright.log.embedded.group.GroupRecord.ProducerIdle;
import io.streamwright.log.embedded.group.GroupRecord.ProducerUpdated;
import io.streamwright.log.embedded.group.GroupRecord.WrittenOffset;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.GroupId;
import io.streamwright.log.embedded.protocol.MarkerOutcome;
import io.streamwright.log.embedded.protocol.ParticipantView;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
    private final Map<TopicPartition, WrittenOffset> committed = new HashMap<>();
    private final NavigableMap<Long, GroupProducer> producers = new TreeMap<>();
    private int generation;
    private @Nullable String memberId;
    private int coordinatorEpoch;
    /**
     * The sequence number for the next offset write, which tells the later of two writes. It is above all numbers in
     * use; recovery may lower it, since only the order matters.
     */
    private long nextPosition;

    /** Creates an empty group, to which stored records can be applied. */
    public GroupState(GroupId id) {
        this.id = id;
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
        return decideAdd(request, nowMs);
    }

    private Decision<GroupRecord, TxnOffsetOutcome> decideAdd(TxnOffsets request, long nowMs) {
        ProducerIdentity writer = request.producer();
        GroupProducer known = producers.get(writer.producerId());
        if (known != null && writer.epoch() < known.epoch()) {
            return Decision.reply(new TxnOffsetOutcome.Fenced(viewOf(writer.producerId())));
        }
        if (known != null && known.isOpen() && known.epoch() != writer.epoch()) {
            return Decision.reply(new TxnOffsetOutcome.OtherTransactionOpen(viewOf(writer.producerId())));
        }
        GroupProducer opened = known != null && known.isOpen() ? known : null;
        if (opened == null && !request.listed()) {
            return Decision.reply(new TxnOffsetOutcome.NotListed());
        }
        int expectedSequence = opened == null ? 0 : opened.nextSequence();
        if (request.sequence() > expectedSequence) {
            return Decision.reply(new TxnOffsetOutcome.OutOfOrder(expectedSequence));
        }
        if (request.sequence() < expectedSequence) {
            return Decision.reply(new TxnOffsetOutcome.Accepted());
        }
        Map<TopicPartition, WrittenOffset> pending = new HashMap<>(opened == null ? Map.of() : opened.pending());
        request.offsets()
                .forEach((partition, offset) -> pending.put(partition, new WrittenOffset(offset, nextPosition)));
        GroupProducer updated = new GroupProducer(
                writer.producerId(), writer.epoch(), true, Math.addExact(expectedSequence, 1), pending, nowMs);
        return Decision.write(List.of(new ProducerUpdated(id.name(), updated)), new TxnOffsetOutcome.Accepted());
    }

    /**
     * Decides whether to accept a non-transactional offset commit.
     *
     * @param member the committer; {@link GroupMember#NONE} for a tool
     * @param offsets the next offset to consume, by partition
     */
    public Decision<GroupRecord, CommitOutcome> decideCommit(
            GroupMember member, Map<TopicPartition, OffsetAndMetadata> offsets) {
        boolean isTool = member.equals(GroupMember.NONE);
        if (isTool ? memberId != null : !member.memberId().equals(memberId)) {
            return Decision.reply(new CommitOutcome.UnknownMember(member.memberId()));
        }
        if (!isTool && member.generation() != generation) {
            return Decision.reply(new CommitOutcome.IllegalGeneration(member.generation(), generation));
        }
        List<GroupRecord> records = offsets.entrySet().stream()
                .<GroupRecord>map(entry -> new OffsetCommitted(
                        id.name(), entry.getKey(), new WrittenOffset(entry.getValue(), nextPosition)))
                .toList();
        return Decision.write(records, new CommitOutcome.Committed());
    }

    /**
     * Returns the state changes for a transaction's end marker. A commit applies the transaction's offsets, unless ones
     * written later are already committed; an abort drops them.
     */
    public Decision<GroupRecord, MarkerOutcome> decideMarker(EndMarker marker, long nowMs) {
        TransactionKey named = marker.transaction();
        if (marker.coordinatorEpoch() < coordinatorEpoch) {
            return Decision.reply(new MarkerOutcome.StaleCoordinator(viewOf(named.producerId())));
        }
        GroupProducer known = producers.get(named.producerId());
        if (known != null && known.isOpen() && known.epoch() < named.dataEpoch()) {
            return Decision.reply(new MarkerOutcome.OtherTransactionOpen(viewOf(named.producerId())));
        }
        if (known != null && known.epoch() >= named.nextEpoch()) {
            return Decision.reply(new MarkerOutcome.AlreadyEnded());
        }
        List<GroupRecord> records = new ArrayList<>();
        if (marker.coordinatorEpoch() > coordinatorEpoch) {
            records.add(new CoordinatorSeen(id.name(), marker.coordinatorEpoch()));
        }
        if (known != null && known.isOpen() && marker.isCommit()) {
            records.addAll(winners(known.pending()));
        }
        // Recorded even if nothing was pending: offsets that are still on their way must be refused.
        records.add(new ProducerUpdated(
                id.name(), new GroupProducer(named.producerId(), named.nextEpoch(), false, 0, Map.of(), nowMs)));
        return Decision.write(records, new MarkerOutcome.Ended());
    }

    /**
     * Returns the state changes that commit a transaction's {@code pending} offsets, skipping partitions where an
     * offset written later is already committed (KAFKA-5247).
     */
    private List<OffsetCommitted> winners(Map<TopicPartition, WrittenOffset> pending) {
        return pending.entrySet().stream()
                .filter(entry -> {
                    WrittenOffset present = committed.get(entry.getKey());
                    return present == null
                            || present.position() < entry.getValue().position();
                })
                .map(entry -> new OffsetCommitted(id.name(), entry.getKey(), entry.getValue()))
                .toList();
    }

    /**
     * Decides to drop all offsets of a topic that was deleted, pending ones too.
     *
     * @return a decision whose outcome is how many committed offsets there were
     */
    public Decision<GroupRecord, Integer> decideTopicDeleted(String topic) {
        List<GroupRecord> records = new ArrayList<>();
        committed.keySet().stream()
                .filter(partition -> partition.topic().equals(topic))
                .forEach(partition -> records.add(new OffsetRemoved(id.name(), partition)));
        int count = records.size();
        producers.values().forEach(producer -> {
            Map<TopicPartition, WrittenOffset> rest = new HashMap<>(producer.pending());
            if (rest.keySet().removeIf(partition -> partition.topic().equals(topic))) {
                records.add(new ProducerUpdated(
                        id.name(),
                        new GroupProducer(
                                producer.producerId(),
                                producer.epoch(),
                                producer.isOpen(),
                                producer.nextSequence(),
                                rest,
                                producer.lastWriteMs())));
            }
        });
        return Decision.write(records, count);
    }

    /**
     * Decides to drop all committed offsets. The generation and the producers stay, since they fence former members.
     *
     * @return a decision whose outcome is false if the group has a member, in which case nothing changes
     */
    public Decision<GroupRecord, Boolean> decideDelete() {
        if (memberId != null) {
            return Decision.reply(false);
        }
        return Decision.write(
                committed.keySet().stream()
                        .<GroupRecord>map(partition -> new OffsetRemoved(id.name(), partition))
                        .toList(),
                true);
    }

    /**
     * Decides to expire producers that have no transaction and were idle for {@code expiryMs}. A last write time in the
     * future is reset to now.
     *
     * @return a decision whose outcome is the number of expired producers
     */
    public Decision<GroupRecord, Integer> decideExpireProducers(long nowMs, long expiryMs) {
        List<GroupRecord> records = new ArrayList<>();
        int expired = 0;
        for (GroupProducer producer : producers.values()) {
            if (producer.isOpen()) {
                continue;
            }
            if (producer.lastWriteMs() > nowMs) {
                records.add(new ProducerIdle(id.name(), producer.producerId(), producer.epoch(), nowMs));
            } else if (nowMs - producer.lastWriteMs() >= expiryMs) {
                records.add(new ProducerExpired(id.name(), producer.producerId()));
                expired++;
            }
        }
        return Decision.write(records, expired);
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
        switch (record) {
            case MembershipChanged changed -> applyMembership(changed);
            case CoordinatorSeen(var _, int epoch) -> {
                check(epoch >= coordinatorEpoch, record);
                coordinatorEpoch = epoch;
            }
            case OffsetCommitted(var _, TopicPartition partition, WrittenOffset offset) -> {
                committed.put(partition, offset);
                use(offset.position());
            }
            case OffsetRemoved(var _, TopicPartition partition) -> committed.remove(partition);
            case ProducerUpdated(var _, GroupProducer next) -> {
                GroupProducer known = producers.get(next.producerId());
                check(known == null || known.epoch() <= next.epoch(), record);
                producers.put(next.producerId(), next);
                next.pending().values().forEach(offset -> use(offset.position()));
            }
            case ProducerIdle(var _, long producerId, long epoch, long sinceMs) -> {
                GroupProducer known = producers.get(producerId);
                check(known == null || (!known.isOpen() && known.epoch() <= epoch), record);
                producers.put(producerId, new GroupProducer(producerId, epoch, false, 0, Map.of(), sinceMs));
            }
            case ProducerExpired(var _, long producerId) -> {
                GroupProducer known = producers.get(producerId);
                check(known == null || !known.isOpen(), record);
                producers.remove(producerId);
            }
        }
    }

    private void applyMembership(MembershipChanged changed) {
        if (changed.generation() < generation) {
            throw new IllegalStateException("group " + id.name() + " is in generation " + generation
                    + " and cannot take " + changed + ": its records are not those that were written");
        }
        generation = changed.generation();
        memberId = changed.memberId();
    }

    private void use(long position) {
        nextPosition = Math.max(nextPosition, position + 1);
    }

    private void check(boolean holds, GroupRecord record) {
        if (!holds) {
            throw new IllegalStateException(
                    "group " + id.name() + " with coordinatorEpoch=" + coordinatorEpoch + " cannot take " + record
                            + ": its records are not those that were written; restore the log from a copy");
        }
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
        Set<TopicPartition> unstable = new HashSet<>();
        producers
                .values()
                .forEach(producer -> producer.pending().keySet().stream()
                        .filter(partitions::contains)
                        .forEach(unstable::add));
        if (!unstable.isEmpty()) {
            return new FetchOutcome.Unstable(unstable);
        }
        Map<TopicPartition, OffsetAndMetadata> found = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            WrittenOffset present = committed.get(partition);
            if (present != null) {
                found.put(partition, present.offset());
            }
        }
        return new FetchOutcome.Offsets(found);
    }

    /** Returns all committed offsets, whatever transactions are open. */
    public Map<TopicPartition, OffsetAndMetadata> committed() {
        return committed.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }

    /**
     * Returns whether the producer has an open transaction in this group at this epoch, so that the coordinator need
     * not add the group to it again.
     */
    public boolean isOpen(ProducerIdentity producer) {
        GroupProducer known = producers.get(producer.producerId());
        return known != null && known.isOpen() && known.epoch() == producer.epoch();
    }

    /** Returns the producer states, sorted by producer id. */
    public List<GroupProducer> producers() {
        return List.copyOf(producers.values());
    }

    /** Returns the highest transaction coordinator epoch of the end markers that this group has applied. */
    public int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    private ParticipantView viewOf(long producerId) {
        GroupProducer known = producers.get(producerId);
        return new ParticipantView(
                known == null ? OptionalLong.empty() : OptionalLong.of(known.epoch()),
                known == null || !known.isOpen() ? OptionalLong.empty() : OptionalLong.of(known.epoch()),
                coordinatorEpoch);
    }
}
