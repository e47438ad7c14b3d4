package io.streamwright.log.embedded.execution;

import static java.util.Objects.requireNonNull;

import com.google.common.base.CaseFormat;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.embedded.coordinator.InitOutcome;
import io.streamwright.log.embedded.coordinator.InitRequest;
import io.streamwright.log.embedded.coordinator.TransactionCoordinator;
import io.streamwright.log.embedded.coordinator.TransactionMetadata;
import io.streamwright.log.embedded.coordinator.TransactionState;
import io.streamwright.log.embedded.execution.Call.Operation;
import io.streamwright.log.embedded.group.FetchOutcome;
import io.streamwright.log.embedded.group.GroupMember;
import io.streamwright.log.embedded.group.GroupState;
import io.streamwright.log.embedded.group.JoinOutcome;
import io.streamwright.log.embedded.protocol.Participant;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.jspecify.annotations.Nullable;

/** The operations that a broker's coordinators serve outside of transactions. */
public final class CoordinatorOperations {
    private CoordinatorOperations() {}

    /** Reads nothing. Its response signals that recovery has finished. */
    public static Operation<@Nullable Void> probe() {
        return (ProtocolExecutor log, Call<@Nullable Void> call) -> call.succeed(log, null);
    }

    /**
     * Initializes a transactional producer, like Kafka's InitProducerId. It ends any transaction that is still open
     * under the transactional id.
     */
    public static Operation<ProducerIdentity> initProducer(InitRequest request) {
        return (log, call) -> {
            TransactionCoordinator coordinator = log.state().coordinator();
            InitOutcome outcome = log.coordinate(coordinator.decideInit(request, log.nowMs()));
            if (outcome instanceof InitOutcome.TryLater) {
                // The decision has ended the earlier owner's transaction, which is complete by now.
                outcome = log.coordinate(coordinator.decideInit(request, log.nowMs()));
            }
            log.groupCommit().requireSync();
            if (outcome instanceof InitOutcome.Opened opened) {
                call.succeed(log, opened.producer());
            } else {
                call.reject(log, requireNonNull(outcome.error(request.transactionalId())));
            }
        };
    }

    /** Returns the coordinator's state for one transactional id. */
    public static Operation<Optional<TransactionMetadata>> describe(String transactionalId) {
        return (log, call) -> call.succeed(log, log.state().coordinator().find(transactionalId));
    }

    /** Lists the latest transaction of every transactional id. */
    public static Operation<List<TransactionListing>> transactions() {
        return (log, call) -> {
            Collection<TransactionMetadata> all = log.state().coordinator().all();
            call.succeed(
                    log, all.stream().map(last -> listing(last, log.state())).toList());
        };
    }

    private static TransactionListing listing(TransactionMetadata metadata, LogState state) {
        Set<TopicPartition> partitions = new HashSet<>();
        for (Participant participant : metadata.participants().unacknowledged()) {
            if (participant instanceof PartitionId id) {
                partitions.add(state.partition(id).key().topicPartition());
            }
        }
        return new TransactionListing(
                metadata.transactionalId(),
                metadata.producer().producerId(),
                metadata.producer().epoch(),
                CaseFormat.UPPER_UNDERSCORE.to(
                        CaseFormat.UPPER_CAMEL, metadata.state().name()),
                metadata.timeoutMs(),
                metadata.state() == TransactionState.ONGOING
                        ? OptionalLong.of(metadata.sinceMs())
                        : OptionalLong.empty(),
                partitions);
    }

    /** Joins a group as its only member. */
    public static Operation<GroupMember> join(String groupId) {
        return (log, call) -> {
            GroupState group = log.state().group(groupId);
            // Unique, because the coordinator epoch changes whenever the log opens and the generation on every join.
            String memberId =
                    groupId + "-" + log.state().coordinator().coordinatorEpoch() + "-" + (group.generation() + 1);
            JoinOutcome outcome = log.change(group, group.decideJoin(memberId));
            log.groupCommit().requireSync();
            if (outcome instanceof JoinOutcome.Joined joined) {
                log.groupCommit().reply(call, () -> {
                    log.members().add(joined.member().memberId());
                    call.reply().complete(joined.member());
                });
            } else {
                call.reject(log, requireNonNull(outcome.error(groupId)));
            }
        };
    }

    public static Operation<Boolean> hasMember(String groupId) {
        return (log, call) ->
                call.succeed(log, log.state().group(groupId).memberId().isPresent());
    }

    /** Deletes the offsets of a group that has no member. */
    public static Operation<@Nullable Void> deleteGroup(String groupId) {
        return (ProtocolExecutor log, Call<@Nullable Void> call) -> {
            GroupState group = log.state().group(groupId);
            if (log.change(group, group.decideDelete())) {
                log.groupCommit().requireSync();
                call.succeed(log, null);
            } else {
                call.reject(log, new GroupNotEmptyException("group " + groupId + " has a member"));
            }
        };
    }

    /** Returns a group's committed offsets; partitions without one are omitted. */
    public static Operation<Map<TopicPartition, OffsetAndMetadata>> offsets(
            String groupId, Collection<TopicPartition> partitions) {
        Set<TopicPartition> requested = Set.copyOf(partitions);
        return (log, call) -> {
            FetchOutcome outcome = log.state().group(groupId).fetch(requested);
            if (outcome instanceof FetchOutcome.Offsets found) {
                call.succeed(log, found.offsets());
            } else {
                call.reject(log, requireNonNull(outcome.error(groupId)));
            }
        };
    }

    /** Returns the committed offsets of all groups that have any, by group id, regardless of pending transactions. */
    public static Operation<Map<String, Map<TopicPartition, OffsetAndMetadata>>> allOffsets() {
        return (log, call) -> {
            Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
            log.state().groups().forEach(group -> offsets.put(group.id().name(), Map.copyOf(group.committed())));
            offsets.values().removeIf(Map::isEmpty);
            call.succeed(log, offsets);
        };
    }
}
