package io.streamwright.log;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Topics of a log, their bounds and the committed offsets of groups.
 *
 * <p>Thread-safe. Calls may block for a round trip to the log; none belongs on the way of a record.
 */
public interface LogTopics {

    /**
     * Returns whether those who run the log make the topics that programs name: an application then makes its internal topics only.
     */
    default boolean areMadeByOthers() {
        return false;
    }

    /** Returns the names of all topics. */
    Set<String> names();

    /** Returns the topic's description; empty if there is no such topic. */
    Optional<TopicSpec> describe(String topic);

    /** Returns the current number of partitions by topic; topics that do not exist are left out. */
    default Map<String, Integer> partitionCounts(Collection<String> topics) {
        Map<String, Integer> counts = new HashMap<>();
        topics.forEach(topic -> describe(topic).ifPresent(spec -> counts.put(topic, spec.partitions())));
        return counts;
    }

    /**
     * Creates a topic, durably.
     *
     * @param spec name, partitions and settings
     * @throws org.apache.kafka.common.errors.TopicExistsException if there is one of that name; nothing was changed
     * @throws org.apache.kafka.common.errors.InvalidTopicException if the name is not legal
     */
    void create(TopicSpec spec);

    /**
     * Returns the offset of the first record still held, by partition.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a partition does not exist
     */
    Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions);

    /**
     * Returns where read-committed readers stop, by partition: the last stable offset (KIP-98).
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a partition does not exist
     */
    Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> partitions);

    /**
     * Returns the high watermarks. Committed records can lie between the last stable offset and the high watermark,
     * behind an open transaction. The default is for logs on which the two are always equal.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a partition does not exist
     */
    default Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return stableOffsets(partitions);
    }

    /**
     * Returns the ids of topics (KIP-516). A topic of the same name has another id on another log, and after it was
     * deleted and recreated. A log without ids returns none.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a topic does not exist
     */
    default Map<String, Uuid> topicIds(Collection<String> topics) {
        return Map.of();
    }

    /** Returns how long compaction keeps a topic's tombstones ({@code delete.retention.ms}); empty if it is not compacted. */
    default OptionalLong tombstoneRetentionMs(String topic) {
        return OptionalLong.empty();
    }

    /** Returns whether the log deletes the committed offsets of inactive groups ({@code offsets.retention.minutes}). */
    default boolean expiresOffsets() {
        return false;
    }

    /** Returns whether this client's ACLs allow it to read and write an existing topic. */
    default boolean mayReadAndWrite(String topic) {
        return true;
    }

    /**
     * Returns the offsets that a group has committed; partitions without one are left out.
     *
     * @throws org.apache.kafka.common.errors.UnstableOffsetCommitException if a transaction on one of them is undecided
     *     (KIP-447); try again
     */
    Map<TopicPartition, OffsetAndMetadata> committedOffsets(String groupId, Collection<TopicPartition> partitions);

    /**
     * Returns all committed offsets of a group, regardless of pending transactions. The default implementation asks {@link
     * #committedOffsets} about every partition, and throws as that does.
     */
    default Map<TopicPartition, OffsetAndMetadata> lastCommittedOffsets(String groupId) {
        return committedOffsets(
                groupId,
                names().stream()
                        .flatMap(name -> describe(name).stream())
                        .flatMap(topic -> IntStream.range(0, topic.partitions())
                                .mapToObj(partition -> new TopicPartition(topic.name(), partition)))
                        .toList());
    }

    /** Returns the ids of the groups that this client can see; none if the log cannot list them. */
    default Set<String> groupIds() {
        return Set.of();
    }

    /**
     * Returns in which racks the replicas of partitions are; those are left out of which a replica is in no rack. A log without racks
     * returns nothing.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a topic does not exist
     */
    default Map<TopicPartition, Set<String>> racks(Collection<TopicPartition> partitions) {
        return Map.of();
    }

    /**
     * Returns the offset of the first record that is dated so or later, by partition, or one behind all records. A log without an
     * index of times reads the partitions, which takes as long as they have records before that one.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a partition does not exist
     */
    Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> partitions, long timestampMs);

    /** Returns whether topics can be deleted; else only their records can. */
    default boolean canDelete() {
        return false;
    }

    /**
     * Deletes a topic, with the offsets that groups have committed for it; returns when it is gone.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if it does not exist
     * @throws UnsupportedOperationException if the log cannot, see {@link #canDelete}
     */
    default void delete(String topic) {
        throw new UnsupportedOperationException(
                "topic " + topic + " cannot be deleted on this log, only its records can");
    }

    /**
     * Lets the log drop records before the given offsets, when it pleases. A request below the current start does nothing.
     */
    void deleteRecordsBefore(Map<TopicPartition, Long> offsets);
}
