package io.streamwright.log.embedded.simulation.cluster;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord;
import io.streamwright.log.embedded.group.GroupRecord;
import io.streamwright.log.embedded.partition.PartitionRecord;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.simulation.cluster.StoredRecord.OfCoordinator;
import io.streamwright.log.embedded.simulation.cluster.StoredRecord.OfGroup;
import io.streamwright.log.embedded.simulation.cluster.StoredRecord.OfPartition;
import io.streamwright.log.embedded.simulation.cluster.StoredRecord.SnapshotOf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Recovers a shard's state machines: coordinator and groups from the latest record per key, in any order; partitions
 * from a snapshot and the batches after it.
 */
final class ShardRecovery {
    private final Map<String, StoredRecord> tables = new LinkedHashMap<>();
    private final Map<PartitionId, PartitionSnapshot> snapshots = new LinkedHashMap<>();
    private final List<OfPartition> batches = new ArrayList<>();

    void read(StoredRecord stored) {
        switch (stored) {
            case OfCoordinator(CoordinatorRecord record) ->
                put("coordinator/" + record.key(), record.isTombstone(), stored);
            case OfGroup(var group, GroupRecord record) ->
                put("group/" + group.name() + "/" + record.key(), record.isTombstone(), stored);
            case OfPartition batch -> batches.add(batch);
            case SnapshotOf(PartitionId partition, PartitionSnapshot snapshot) -> snapshots.put(partition, snapshot);
        }
    }

    private void put(String key, boolean isTombstone, StoredRecord stored) {
        if (isTombstone) {
            tables.remove(key);
        } else {
            tables.put(key, stored);
        }
    }

    Machines machines(Random order) {
        Machines machines = new Machines();
        List<StoredRecord> rows = new ArrayList<>(tables.values());
        Collections.shuffle(rows, order);
        rows.forEach(machines::apply);
        snapshots.forEach(machines::restore);
        for (OfPartition batch : batches) {
            PartitionState partition = machines.partition(batch.partition());
            if (offsetOf(batch.record()) >= partition.endOffset()) {
                partition.apply(batch.record());
            }
        }
        return machines;
    }

    private static long offsetOf(PartitionRecord record) {
        return switch (record) {
            case PartitionRecord.DataBatch batch -> batch.baseOffset();
            case PartitionRecord.ControlMarker marker -> marker.offset();
            case PartitionRecord.StartOffsetRaised _, PartitionRecord.ProducersExpired _ ->
                throw new AssertionError("not a batch: " + record);
        };
    }
}
