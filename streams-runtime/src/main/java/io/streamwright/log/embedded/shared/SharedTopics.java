package io.streamwright.log.embedded.shared;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.BrokerlessTopics;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.Request;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Sends admin operations to the process that has the embedded log open. Thread-safe: each call has its own connection.
 */
record SharedTopics(Supplier<Connection> connector) implements BrokerlessTopics {
    @Override
    public Set<String> names() {
        return OwnerLink.call(connector, Request.NAMES, Request.None.NONE);
    }

    @Override
    public Optional<TopicSpec> describe(String topic) {
        return OwnerLink.call(connector, Request.DESCRIBE, topic);
    }

    @Override
    public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
        return OwnerLink.call(connector, Request.START_OFFSETS, List.copyOf(partitions));
    }

    @Override
    public Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> partitions) {
        return OwnerLink.call(connector, Request.STABLE_OFFSETS, List.copyOf(partitions));
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return OwnerLink.call(connector, Request.END_OFFSETS, List.copyOf(partitions));
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs) {
        return OwnerLink.call(connector, Request.OFFSETS_AT, Map.entry(List.copyOf(partitions), timestampMs));
    }

    @Override
    public Map<String, Uuid> topicIds(Collection<String> topics) {
        return OwnerLink.call(connector, Request.TOPIC_IDS, List.copyOf(topics));
    }

    @Override
    public OptionalLong tombstoneRetentionMs(String topic) {
        return OwnerLink.call(connector, Request.TOMBSTONE_RETENTION, topic);
    }

    @Override
    public Map<TopicPartition, Long> compactedOffsets(Collection<TopicPartition> partitions) {
        return OwnerLink.call(connector, Request.COMPACTED_OFFSETS, List.copyOf(partitions));
    }

    @Override
    public Map<TopicPartition, Long> tombstoneHorizons(Collection<TopicPartition> partitions) {
        return OwnerLink.call(connector, Request.TOMBSTONE_HORIZONS, List.copyOf(partitions));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets(
            String groupId, Collection<TopicPartition> partitions) {
        return OwnerLink.call(connector, Request.COMMITTED_OFFSETS, Map.entry(groupId, List.copyOf(partitions)));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> lastCommittedOffsets(String groupId) {
        return OwnerLink.call(connector, Request.LAST_COMMITTED_OFFSETS, groupId);
    }

    @Override
    public boolean hasMembers(String groupId) {
        return OwnerLink.call(connector, Request.HAS_MEMBERS, groupId);
    }

    @Override
    public void deleteGroup(String groupId) {
        OwnerLink.call(connector, Request.DELETE_GROUP, groupId);
    }

    @Override
    public boolean listsAllGroups() {
        return true;
    }

    @Override
    public Set<String> groupIds() {
        return OwnerLink.call(connector, Request.GROUP_IDS, Request.None.NONE);
    }

    @Override
    public List<TransactionListing> transactions() {
        return OwnerLink.call(connector, Request.TRANSACTIONS, Request.None.NONE);
    }

    @Override
    public Map<String, String> unconfirmedConfig(String topic) {
        return OwnerLink.call(connector, Request.UNCONFIRMED_CONFIG, topic);
    }

    @Override
    public void deleteRecordsBefore(Map<TopicPartition, Long> offsets) {
        OwnerLink.call(connector, Request.DELETE_RECORDS, offsets);
    }

    @Override
    public void growTo(String topic, int count) {
        OwnerLink.call(connector, Request.GROW, Map.entry(topic, (long) count));
    }

    @Override
    public void checkGrowth(String topic, int count) {
        OwnerLink.call(connector, Request.CHECK_GROWTH, Map.entry(topic, (long) count));
    }

    @Override
    public void alterConfig(String topic, Map<String, String> set, Set<String> remove) {
        OwnerLink.call(connector, Request.ALTER_CONFIG, new Request.ConfigChange(topic, set, remove));
    }

    @Override
    public void confirmConfig(String topic) {
        OwnerLink.call(connector, Request.CONFIRM_CONFIG, topic);
    }

    @Override
    public void checkCreation(TopicSpec spec) {
        OwnerLink.call(connector, Request.CHECK_CREATION, spec);
    }

    @Override
    public void create(TopicSpec spec) {
        callAtMostOnce(Request.CREATE, spec);
    }

    @Override
    public void delete(String topic) {
        callAtMostOnce(Request.DELETE, topic);
    }

    @Override
    public void backup(Path target) {
        callAtMostOnce(Request.BACKUP, target.toAbsolutePath());
    }

    @Override
    public boolean canDelete() {
        return true;
    }

    private <A> void callAtMostOnce(Request<A, Request.None> request, A argument) {
        try (OwnerLink link = new OwnerLink(connector)) {
            link.run(connection -> connection.call(request, argument), lost -> !lost.mayHaveExecuted());
        }
    }
}
