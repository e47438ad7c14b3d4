package io.streamwright.log;

import io.streamwright.log.client.BrokerlessTopics;
import io.streamwright.log.client.TransactionListing;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;

/** For a test's log, which implements only what its tests need. */
public interface PartialTopics extends BrokerlessTopics {
    @Override
    default void checkCreation(TopicSpec spec) {
        if (names().contains(spec.name())) {
            throw new TopicExistsException("topic " + spec.name() + " exists already");
        }
    }

    @Override
    default void growTo(String topic, int count) {
        throw new UnsupportedOperationException("topic " + topic + " cannot get more partitions on this log");
    }

    @Override
    default void checkGrowth(String topic, int count) {}

    @Override
    default void alterConfig(String topic, Map<String, String> set, Set<String> remove) {
        throw new UnsupportedOperationException("the settings of topic " + topic + " cannot be changed on this log");
    }

    @Override
    default Map<String, String> unconfirmedConfig(String topic) {
        return Map.of();
    }

    @Override
    default void confirmConfig(String topic) {}

    @Override
    default Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return stableOffsets(partitions);
    }

    @Override
    default Map<String, Uuid> topicIds(Collection<String> topics) {
        return Map.of();
    }

    @Override
    default OptionalLong tombstoneRetentionMs(String topic) {
        return OptionalLong.empty();
    }

    @Override
    default Map<TopicPartition, Long> tombstoneHorizons(Collection<TopicPartition> partitions) {
        return Map.of();
    }

    @Override
    default Map<TopicPartition, Long> compactedOffsets(Collection<TopicPartition> partitions) {
        return Map.of();
    }

    @Override
    default Map<TopicPartition, OffsetAndMetadata> lastCommittedOffsets(String groupId) {
        return committedOffsets(
                groupId,
                names().stream()
                        .flatMap(name -> describe(name).stream())
                        .flatMap(topic -> IntStream.range(0, topic.partitions())
                                .mapToObj(partition -> new TopicPartition(topic.name(), partition)))
                        .toList());
    }

    @Override
    default Set<String> groupIds() {
        return Set.of();
    }

    @Override
    default boolean hasMembers(String groupId) {
        return !groupMembers(groupId).isEmpty();
    }

    @Override
    default void deleteGroup(String groupId) {
        throw new UnsupportedOperationException("group " + groupId + " cannot be deleted on this log");
    }

    @Override
    default boolean listsAllGroups() {
        return false;
    }

    @Override
    default boolean canDelete() {
        return false;
    }

    @Override
    default void delete(String topic) {
        throw new UnsupportedOperationException(
                "topic " + topic + " cannot be deleted on this log, only its records can");
    }

    @Override
    default List<TransactionListing> transactions() {
        throw new UnsupportedOperationException("this log cannot list its transactions");
    }

    @Override
    default void backup(Path target) {
        throw new UnsupportedOperationException("only a log at an embedded:DIR address can be backed up");
    }
}
