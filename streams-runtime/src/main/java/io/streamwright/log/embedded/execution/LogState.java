package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.coordinator.CoordinatorLimits;
import io.streamwright.log.embedded.coordinator.TransactionCoordinator;
import io.streamwright.log.embedded.group.GroupState;
import io.streamwright.log.embedded.protocol.GroupId;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.storage.PartitionKey;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The embedded log's in-memory state: its transaction coordinator, topics, partitions and groups.
 *
 * <p>Confined to the log's loop, which discards this object after a failed write and rebuilds it from storage.
 */
final class LogState {
    private final TransactionCoordinator coordinator;
    private final Map<PartitionId, HostedPartition> partitions = new HashMap<>();
    private final Map<String, GroupState> groups = new HashMap<>();
    private final Map<String, StoredTopic> topics = new HashMap<>();
    private int nextTopicId;

    LogState(CoordinatorLimits limits) {
        this.coordinator = new TransactionCoordinator(limits);
    }

    TransactionCoordinator coordinator() {
        return coordinator;
    }

    /** Returns a partition, which must exist: a deleted one is removed from all transactions. */
    HostedPartition partition(PartitionId id) {
        HostedPartition partition = partitions.get(id);
        if (partition == null) {
            throw new IllegalStateException("partition " + id + " takes part in a transaction and is not on this log");
        }
        return partition;
    }

    Collection<HostedPartition> partitions() {
        return Collections.unmodifiableCollection(partitions.values());
    }

    void add(HostedPartition partition) {
        partitions.put(partition.state().id(), partition);
    }

    /** Adds a topic, or replaces its settings. */
    void put(StoredTopic topic) {
        topics.put(topic.spec().name(), topic);
        reserveTopicIdsBelow(topic.id() + 1);
    }

    void reserveTopicIdsBelow(int id) {
        nextTopicId = Math.max(nextTopicId, id);
    }

    void remove(StoredTopic topic) {
        topics.remove(topic.spec().name());
        topic.partitions().forEach(key -> partitions.remove(new PartitionId(key.topicId(), key.partition())));
    }

    @Nullable
    StoredTopic topic(String name) {
        return topics.get(name);
    }

    /** Returns a partition; null if its topic was deleted. */
    @Nullable
    HostedPartition find(PartitionKey key) {
        return partitions.get(new PartitionId(key.topicId(), key.partition()));
    }

    List<HostedPartition> partitionsOf(StoredTopic topic) {
        return topic.partitions().stream()
                .map(key -> partition(new PartitionId(key.topicId(), key.partition())))
                .toList();
    }

    /** Returns a group's state, creating it on first use. */
    GroupState group(String groupId) {
        return groups.computeIfAbsent(groupId, id -> new GroupState(new GroupId(id)));
    }

    Collection<GroupState> groups() {
        return Collections.unmodifiableCollection(groups.values());
    }

    int nextTopicId() {
        return nextTopicId;
    }
}
