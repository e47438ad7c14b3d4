package io.streamwright.log;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Admin operations on the topics, partition offsets and committed group offsets of a Kafka cluster or the embedded log.
 * Applications get it from {@link LogClient#topics}, and do not implement it.
 *
 * <p>Thread-safe. Calls may block for a round trip to the log, so avoid making them per record.
 */
public interface LogTopics {

    /** Returns the names of the topics that this client may describe. Others are left out without any sign. */
    Set<String> names();

    /**
     * Returns the topic's description; empty if there is no such topic. It has no settings if they cannot be read.
     */
    Optional<TopicSpec> describe(String topic);

    /**
     * Creates a topic durably.
     *
     * @throws org.apache.kafka.common.errors.TopicExistsException if the topic exists; it is left unchanged
     * @throws org.apache.kafka.common.errors.InvalidTopicException if the name is invalid
     */
    void create(TopicSpec spec);

    /**
     * Creates a topic unless it exists, and returns whether it was created. An existing topic keeps its partitions and
     * settings, and needs no CREATE ACL.
     */
    default boolean createIfMissing(TopicSpec spec) {
        if (names().contains(spec.name())) {
            return false;
        }
        try {
            create(spec);
            return true;
        } catch (TopicExistsException createdMeanwhile) {
            return false;
        }
    }

    /**
     * Adds empty partitions to a topic that has fewer than {@code count}. No record moves, so keys change their partitions.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if the topic does not exist
     */
    void growTo(String topic, int count);

    /**
     * Changes some of a topic's settings.
     *
     * @param set the settings to add or overwrite
     * @param remove the settings that return to their defaults
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException if a setting is invalid; nothing was changed
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if the topic does not exist
     */
    void alterConfig(String topic, Map<String, String> set, Set<String> remove);

    /**
     * Deletes a topic and its committed offsets, and waits for the deletion.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if the topic does not exist
     * @throws UnsupportedOperationException if the log cannot delete topics
     */
    void delete(String topic);

    /**
     * Requests deletion of the records before the given offsets, which may happen later. An offset below the log start
     * offset has no effect.
     */
    void deleteRecordsBefore(Map<TopicPartition, Long> offsets);

    /**
     * Returns the log start offset of each partition.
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
     * behind an open transaction.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a partition does not exist
     */
    Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);

    /** Returns the ids of the groups that this client can see; none if the log cannot list them. */
    Set<String> groupIds();

    /**
     * Returns the offsets that a group has committed; partitions without one are left out.
     * End offsets that are looked up afterwards include the records of those commits.
     *
     * @throws org.apache.kafka.common.errors.UnstableOffsetCommitException if a transaction on one of them is undecided
     *     (KIP-447); try again
     */
    Map<TopicPartition, OffsetAndMetadata> committedOffsets(String groupId, Collection<TopicPartition> partitions);

    /**
     * Copies an embedded log as of one instant, while it stays in use. The copy has every commit that was acknowledged
     * before the call, and opens as {@code embedded:TARGET}.
     *
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException if the target is neither missing nor empty
     * @throws UnsupportedOperationException if the log is not in a directory
     */
    void backup(Path target);
}
