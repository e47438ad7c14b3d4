package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.batch.BatchBuilder;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.coordinator.AcknowledgeOutcome;
import io.streamwright.log.embedded.coordinator.AddOutcome;
import io.streamwright.log.embedded.coordinator.CoordinatorRecord;
import io.streamwright.log.embedded.coordinator.CoordinatorRecordCodec;
import io.streamwright.log.embedded.execution.FaultPoints.FaultPoint;
import io.streamwright.log.embedded.group.GroupRecord;
import io.streamwright.log.embedded.group.GroupRecordCodec;
import io.streamwright.log.embedded.group.GroupState;
import io.streamwright.log.embedded.group.TxnOffsetOutcome;
import io.streamwright.log.embedded.group.TxnOffsets;
import io.streamwright.log.embedded.partition.AppendOutcome;
import io.streamwright.log.embedded.partition.AppendRequest;
import io.streamwright.log.embedded.partition.PartitionRecord;
import io.streamwright.log.embedded.protocol.Decision;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.GroupId;
import io.streamwright.log.embedded.protocol.MarkerOutcome;
import io.streamwright.log.embedded.protocol.Participant;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.WriteMarkers;
import io.streamwright.log.embedded.read.PublishedTopics;
import io.streamwright.log.embedded.storage.StateTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies state changes to the transaction coordinator, partitions and groups, adds them to the pending storage write,
 * and delivers end markers.
 *
 * <p>All partitions and groups are local, so a commit or abort completes before the next request runs. Only a failed
 * write can leave one incomplete, and recovery completes it.
 *
 * <p>Used by the log's event loop for one iteration.
 *
 * @param members ids of the live group members in this process; unlike the state, kept across recoveries
 */
public record ProtocolExecutor(
        LogState state,
        GroupCommit groupCommit,
        PublishedTopics topics,
        Set<String> members,
        WriteSteps steps,
        FaultPoints faults,
        long nowMs) {

    /** Starts a new coordinator epoch, resends unacknowledged markers and returns the epoch. */
    int start() {
        Decision<CoordinatorRecord, Integer> decision = state.coordinator().decideStart();
        decision.records().forEach(this::apply);
        writeStep();
        faults.reached(FaultPoint.AFTER_START);
        decision.effects().forEach(this::deliver);
        return decision.outcome();
    }

    /**
     * Applies the transaction coordinator's state changes in {@code decision}, delivers its end markers and returns its
     * response.
     */
    <O> O coordinate(Decision<CoordinatorRecord, O> decision) {
        if (decision.effects().isEmpty()) {
            decision.records().forEach(this::apply);
            return decision.outcome();
        }
        faults.reached(FaultPoint.BEFORE_PREPARE);
        decision.records().forEach(this::apply);
        faults.reached(FaultPoint.PREPARE_DECIDED);
        writeStep();
        faults.reached(FaultPoint.AFTER_PREPARE);
        decision.effects().forEach(this::deliver);
        return decision.outcome();
    }

    private void apply(CoordinatorRecord record) {
        state.coordinator().apply(record);
        if (record.isTombstone()) {
            groupCommit.write().remove(StateTable.TRANSACTIONS, record.key());
        } else {
            groupCommit.write().put(StateTable.TRANSACTIONS, record.key(), CoordinatorRecordCodec.encode(record));
        }
    }

    private void deliver(WriteMarkers markers) {
        int remaining = markers.participants().size();
        List<Participant> responded = new ArrayList<>(remaining);
        for (Participant participant : markers.participants()) {
            MarkerOutcome response = applyMarker(participant, markers.marker());
            if (!faults.losesResponse(markers.marker(), response)) {
                responded.add(participant);
            }
            faults.reached(FaultPoint.MARKER_DECIDED);
            writeStep();
            remaining--;
            if (remaining > 0) {
                faults.reached(FaultPoint.BETWEEN_MARKERS);
            }
        }
        faults.reached(FaultPoint.BEFORE_COMPLETE);
        if (steps == WriteSteps.ONE_BY_ONE) {
            responded.forEach(participant -> acknowledge(markers.marker(), List.of(participant)));
        } else {
            acknowledge(markers.marker(), responded);
        }
        if (responded.size() == markers.participants().size()) {
            faults.reached(FaultPoint.AFTER_COMPLETE);
        } else {
            state.coordinator().undeliveredMarkers().stream()
                    .filter(pending -> pending.marker().equals(markers.marker()))
                    .forEach(this::deliver);
        }
    }

    private MarkerOutcome applyMarker(Participant participant, EndMarker marker) {
        MarkerOutcome outcome = switch (participant) {
            case PartitionId id -> {
                HostedPartition partition = state.partition(id);
                yield change(partition, partition.state().decideMarker(marker, nowMs), null);
            }
            case GroupId(String name) -> {
                GroupState group = state.group(name);
                yield change(group, group.decideMarker(marker, nowMs));
            }
        };
        if (!outcome.isAcknowledgement()) {
            throw new IllegalStateException(
                    participant + " refused " + marker + " of the current coordinator: " + outcome);
        }
        return outcome;
    }

    private void acknowledge(EndMarker marker, List<Participant> participants) {
        AcknowledgeOutcome outcome =
                coordinate(state.coordinator().decideAcknowledged(marker.transaction(), participants, nowMs));
        if (outcome == AcknowledgeOutcome.STEP_DOWN) {
            throw new IllegalStateException("a participant reported a second coordinator: " + marker);
        }
        if (outcome == AcknowledgeOutcome.COMPLETED) {
            faults.reached(FaultPoint.COMPLETE_DECIDED);
        }
        writeStep();
        if (outcome == AcknowledgeOutcome.PENDING) {
            faults.reached(FaultPoint.BETWEEN_ACKNOWLEDGEMENTS);
        }
    }

    /**
     * Requires the pending storage write to be synced, as each stage of a commit or abort must be. With {@code
     * WriteSteps.ONE_BY_ONE}, also writes it now.
     */
    private void writeStep() {
        groupCommit.requireSync();
        storeStep();
    }

    /**
     * Writes the pending changes to storage now if {@code WriteSteps.ONE_BY_ONE} is set, which imitates separate
     * requests over a network.
     */
    private void storeStep() {
        if (steps == WriteSteps.ONE_BY_ONE) {
            groupCommit.flush();
        }
    }

    /**
     * Adds a partition or consumer group to the producer's transaction; must precede the transaction's first write to
     * it.
     */
    AddOutcome list(ProducerIdentity producer, Participant participant) {
        Decision<CoordinatorRecord, AddOutcome> decision =
                state.coordinator().decideAdd(producer, Set.of(participant), nowMs);
        coordinate(decision);
        if (!decision.records().isEmpty()) {
            storeStep();
            faults.reached(FaultPoint.AFTER_LISTING);
        }
        return decision.outcome();
    }

    AppendOutcome append(HostedPartition partition, AppendRequest request, RecordBatch batch) {
        AppendOutcome outcome = change(partition, partition.state().decideAppend(request, nowMs), batch);
        storeStep();
        return outcome;
    }

    /** Adds pending offsets to a group; they take effect when the transaction commits. */
    TxnOffsetOutcome addOffsets(GroupState group, TxnOffsets request) {
        Decision<GroupRecord, TxnOffsetOutcome> decision = group.decideTxnOffsets(request, nowMs);
        change(group, decision);
        if (!decision.records().isEmpty()) {
            storeStep();
            faults.reached(FaultPoint.AFTER_OFFSETS);
        }
        return decision.outcome();
    }

    /**
     * Applies the state changes in {@code decision} to a partition, adds them to the pending storage write and returns
     * the decision's response.
     *
     * @param data the record batch if the decision is about an append; otherwise null
     */
    <O> O change(HostedPartition partition, Decision<PartitionRecord, O> decision, @Nullable RecordBatch data) {
        for (PartitionRecord record : decision.records()) {
            partition.state().apply(record);
            RecordBatch batch = batchOf(record, data);
            if (batch == null) {
                groupCommit.snapshot(partition);
            } else {
                groupCommit.append(partition, batch);
            }
        }
        return decision.outcome();
    }

    private static @Nullable RecordBatch batchOf(PartitionRecord record, @Nullable RecordBatch data) {
        return switch (record) {
            case PartitionRecord.DataBatch header -> {
                if (data == null) {
                    throw new IllegalStateException("a header without its batch: " + header);
                }
                data.placeAt(header.baseOffset(), header.appendedAtMs());
                yield data;
            }
            case PartitionRecord.ControlMarker(long offset, EndMarker marker, long appendedAtMs) -> {
                RecordBatch batch = BatchBuilder.marker(
                        marker.transaction().producerId(),
                        marker.transaction().dataEpoch(),
                        marker.isCommit(),
                        marker.coordinatorEpoch(),
                        appendedAtMs);
                batch.placeAt(offset, appendedAtMs);
                yield batch;
            }
            case PartitionRecord.StartOffsetRaised _, PartitionRecord.ProducersExpired _ -> null;
        };
    }

    /**
     * Applies the state changes in {@code decision} to a consumer group, adds them to the pending storage write and
     * returns the decision's response.
     */
    <O> O change(GroupState group, Decision<GroupRecord, O> decision) {
        for (GroupRecord record : decision.records()) {
            group.apply(record);
            if (record.isTombstone()) {
                groupCommit.write().remove(StateTable.GROUPS, record.key());
            } else {
                groupCommit.write().put(StateTable.GROUPS, record.key(), GroupRecordCodec.encode(record));
            }
        }
        return decision.outcome();
    }
}
