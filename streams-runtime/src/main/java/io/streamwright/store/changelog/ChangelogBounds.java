package io.streamwright.store.changelog;

import io.streamwright.log.LogTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A snapshot of the topic ids and offset ranges of some changelogs, against which local stores are validated and
 * restored.
 *
 * @param timeMs the wall-clock time just before the lookup
 * @param tombstoneHorizons for each partition, the offset below which compaction may have removed tombstones; empty if
 *     the log does not report them
 * @param committed the application's committed offsets in the changelogs that are source topics; 0 where it has none
 */
record ChangelogBounds(
        long timeMs,
        Map<String, Uuid> topicIds,
        Map<TopicPartition, Long> startOffsets,
        Map<TopicPartition, Long> highWatermarks,
        Map<TopicPartition, Long> tombstoneHorizons,
        Map<TopicPartition, Long> committed) {

    /**
     * Requests the topic ids and offsets of the stores' changelogs, which may block. Any thread may call it, since it
     * reads only immutable properties of the stores.
     *
     * @param replicas the stores whose changelogs to look up
     * @param timeMs the current wall-clock time
     */
    static ChangelogBounds lookUp(LogTopics topics, String groupId, List<Replica> replicas, long timeMs) {
        List<TopicPartition> partitions = replicas.stream()
                .flatMap(replica -> replica.partitions().stream())
                .toList();
        Map<TopicPartition, Long> committed = committedOffsets(topics, groupId, replicas);
        return new ChangelogBounds(
                timeMs,
                topics.topicIds(partitions.stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .toList()),
                topics.startOffsets(partitions),
                topics.endOffsets(partitions),
                topics.tombstoneHorizons(partitions),
                committed);
    }

    static Map<TopicPartition, Long> committedOffsets(LogTopics topics, String groupId, List<Replica> replicas) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        replicas.stream()
                .filter(Replica::endsAtCommittedOffset)
                .forEach(replica -> replica.partitions().forEach(source -> offsets.put(source, 0L)));
        if (!offsets.isEmpty()) {
            topics.committedOffsets(groupId, Set.copyOf(offsets.keySet()))
                    .forEach((source, offset) -> offsets.put(source, offset.offset()));
        }
        return offsets;
    }

    Uuid topicId(String topic) {
        return topicIds.getOrDefault(topic, Uuid.ZERO_UUID);
    }

    long startOffset(TopicPartition partition) {
        return Math.min(offset(startOffsets, partition), endOffset(partition));
    }

    /**
     * Returns the offset up to which a store must be restored: the partition's high watermark, capped at the committed
     * offset if the changelog is a source topic.
     */
    long endOffset(TopicPartition partition) {
        return Math.min(highWatermark(partition), committed.getOrDefault(partition, Long.MAX_VALUE));
    }

    long highWatermark(TopicPartition partition) {
        return offset(highWatermarks, partition);
    }

    private static long offset(Map<TopicPartition, Long> offsets, TopicPartition partition) {
        return Objects.requireNonNull(offsets.get(partition), () -> "the log returned no offset of " + partition);
    }
}
