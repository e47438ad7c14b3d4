package io.streamwright.log.embedded;

import com.google.common.collect.Maps;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.BrokerlessTopics;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.embedded.execution.CoordinatorOperations;
import io.streamwright.log.embedded.execution.TopicOperations;
import io.streamwright.log.embedded.read.CommittedReader;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.read.TimeSearch;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import io.streamwright.log.embedded.topic.TopicSettings;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/**
 * Topic and offset operations of the embedded log. Topic descriptions and partition offsets are read on the caller's
 * thread; changes and group offsets are requests to the log's event loop.
 */
record EmbeddedTopics(EmbeddedLog log) implements BrokerlessTopics {
    private static final int MAX_NAME_LENGTH = 249;
    /**
     * The maximum number of partitions of a topic. Each partition costs memory for as long as the log is open, even if
     * it is unused.
     */
    static final int MAX_PARTITIONS = 100_000;

    private static final Pattern LEGAL_NAME = Pattern.compile("[a-zA-Z0-9._-]{1," + MAX_NAME_LENGTH + "}");

    @Override
    public Set<String> names() {
        return log.topics().names();
    }

    @Override
    public Optional<TopicSpec> describe(String topic) {
        return log.topics().describe(topic);
    }

    @Override
    public void checkCreation(TopicSpec spec) {
        String name = spec.name();
        if (!LEGAL_NAME.matcher(name).matches() || name.equals(".") || name.equals("..")) {
            throw new InvalidTopicException("\"" + name + "\" is not a legal topic name: use 1 to " + MAX_NAME_LENGTH
                    + " letters, digits, dots, underscores and hyphens, and not only dots");
        }
        checkGrowth(name, spec.partitions());
        RecordLimit.of(spec);
        TopicSettings.checkNames(name, spec.config().keySet());
        TopicSettings.parse(spec);
        if (describe(name).isPresent()) {
            throw new TopicExistsException("topic " + name + " exists already");
        }
    }

    @Override
    public void create(TopicSpec spec) {
        checkCreation(spec);
        log.<@Nullable Void>call("topic " + spec.name() + " to be created", TopicOperations.create(spec));
    }

    @Override
    public void checkGrowth(String topic, int count) {
        if (count > MAX_PARTITIONS) {
            throw new InvalidPartitionsException("topic " + topic + " would have " + count
                    + " partitions, but a topic of the embedded log has at most " + MAX_PARTITIONS + ": use fewer");
        }
    }

    @Override
    public void growTo(String topic, int count) {
        checkGrowth(topic, count);
        log.<@Nullable Void>call("topic " + topic + " to grow", TopicOperations.grow(topic, count));
    }

    @Override
    public void alterConfig(String topic, Map<String, String> set, Set<String> remove) {
        log.<@Nullable Void>call("topic " + topic + " to be altered", TopicOperations.alter(topic, set, remove, false));
    }

    @Override
    public Map<String, String> unconfirmedConfig(String topic) {
        return log.topics().existing(topic).unconfirmed();
    }

    @Override
    public void confirmConfig(String topic) {
        log.<@Nullable Void>call(
                "the settings of topic " + topic + " to be confirmed",
                TopicOperations.alter(topic, Map.of(), Set.of(), true));
    }

    @Override
    public boolean canDelete() {
        return true;
    }

    @Override
    public void delete(String topic) {
        log.<@Nullable Void>call("topic " + topic + " to be deleted", TopicOperations.delete(topic));
    }

    @Override
    public OptionalLong tombstoneRetentionMs(String topic) {
        return log.topics().existing(topic).policy().compaction().stream()
                .mapToLong(CleanupPolicy.Compaction::tombstoneRetentionMs)
                .findAny();
    }

    @Override
    public Map<TopicPartition, Long> compactedOffsets(Collection<TopicPartition> partitions) {
        return bounds(partitions, visible -> visible.usage().checkpoint().cleanOffset());
    }

    @Override
    public Map<TopicPartition, Long> tombstoneHorizons(Collection<TopicPartition> partitions) {
        return bounds(
                partitions, visible -> visible.usage().checkpoint().tombstones().horizon());
    }

    @Override
    public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
        return bounds(partitions, PartitionVisibility::startOffset);
    }

    @Override
    public Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> partitions) {
        return bounds(partitions, PartitionVisibility::stableOffset);
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return bounds(partitions, PartitionVisibility::endOffset);
    }

    @Override
    public Map<String, Uuid> topicIds(Collection<String> topics) {
        return Maps.toMap(topics, topic -> log.topics().existing(topic).id());
    }

    @Override
    public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs) {
        try (LogReader reader = new CommittedReader(log.topics(), log.storage(), ReaderOptions.DEFAULT, log.clock())) {
            return TimeSearch.find(reader, this, partitions, timestampMs);
        }
    }

    private Map<TopicPartition, Long> bounds(
            Collection<TopicPartition> partitions, ToLongFunction<PartitionVisibility> bound) {
        Map<TopicPartition, Long> bounds = new HashMap<>();
        for (TopicPartition partition : partitions) {
            bounds.put(partition, bound.applyAsLong(log.topics().view(partition).visible()));
        }
        return bounds;
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets(
            String groupId, Collection<TopicPartition> partitions) {
        return log.call("offsets of group " + groupId, CoordinatorOperations.offsets(groupId, partitions));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> lastCommittedOffsets(String groupId) {
        return offsetsByGroup().getOrDefault(groupId, Map.of());
    }

    @Override
    public boolean hasMembers(String groupId) {
        return log.call("the members of group " + groupId, CoordinatorOperations.hasMember(groupId));
    }

    @Override
    public void deleteGroup(String groupId) {
        log.<@Nullable Void>call("group " + groupId + " to be deleted", CoordinatorOperations.deleteGroup(groupId));
    }

    @Override
    public boolean listsAllGroups() {
        return true;
    }

    @Override
    public Set<String> groupIds() {
        return offsetsByGroup().keySet();
    }

    private Map<String, Map<TopicPartition, OffsetAndMetadata>> offsetsByGroup() {
        return log.call("offsets of all groups", CoordinatorOperations.allOffsets());
    }

    @Override
    public void deleteRecordsBefore(Map<TopicPartition, Long> offsets) {
        Map<PartitionKey, Long> byKey = new HashMap<>();
        offsets.forEach(
                (partition, offset) -> byKey.put(log.topics().view(partition).key(), offset));
        log.<@Nullable Void>call("records before " + offsets + " to be deleted", TopicOperations.trim(byKey));
    }

    @Override
    public List<TransactionListing> transactions() {
        return log.call("the list of transactions", CoordinatorOperations.transactions());
    }

    @Override
    public void backup(Path target) {
        log.storage().backup(target);
    }
}
