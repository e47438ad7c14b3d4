package io.streamwright.log.embedded.simulation.cluster;

import io.streamwright.log.embedded.coordinator.CoordinatorRecord;
import io.streamwright.log.embedded.group.GroupRecord;
import io.streamwright.log.embedded.partition.PartitionRecord;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.protocol.GroupId;
import io.streamwright.log.embedded.protocol.PartitionId;
import java.util.List;

/** A record of one of a shard's state machines. */
public sealed interface StoredRecord {

    /** A record of the coordinator. */
    record OfCoordinator(CoordinatorRecord record) implements StoredRecord {}

    /** A record of a group. */
    record OfGroup(GroupId group, GroupRecord record) implements StoredRecord {}

    /**
     * A record of a partition.
     *
     * @param values the contents if it is a batch of data
     */
    record OfPartition(PartitionId partition, PartitionRecord record, List<Long> values) implements StoredRecord {}

    /** A partition's whole state, from which recovery starts. */
    record SnapshotOf(PartitionId partition, PartitionSnapshot snapshot) implements StoredRecord {}
}
