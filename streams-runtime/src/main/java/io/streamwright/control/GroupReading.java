package io.streamwright.control;

import com.google.common.collect.Maps;
import io.streamwright.log.client.LogAdmin;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;

/**
 * A group's offsets, and the end offsets of the partitions that only its tasks write.
 *
 * <p><b>Rule: two equal readings that are settled are a consistent cut.</b> A transaction that shows anywhere in the first has written
 * everything before the second begins. There each of its parts is either open or included, and so it is in the first too.
 *
 * @param hasPendingOffsets whether an open transaction has offsets of the group
 * @param open the partitions with an open transaction
 */
public record GroupReading(
        Map<TopicPartition, OffsetAndMetadata> offsets,
        Map<TopicPartition, Long> ends,
        boolean hasPendingOffsets,
        Set<TopicPartition> open) {

    public static GroupReading take(
            LogAdmin topics, String groupId, Set<TopicPartition> read, Set<TopicPartition> written) {

        Optional<Map<TopicPartition, OffsetAndMetadata>> stable = stableOffsets(topics, groupId, read);
        Map<TopicPartition, OffsetAndMetadata> offsets =
                stable.orElseGet(() -> topics.lastCommittedOffsets(groupId, read));
        Map<TopicPartition, Long> ends = topics.stableOffsets(written);
        return new GroupReading(
                // Only some lookups report the leader epoch.
                Map.copyOf(Maps.transformValues(
                        offsets, offset -> new OffsetAndMetadata(offset.offset(), offset.metadata()))),
                ends,
                stable.isEmpty(),
                Maps.difference(ends, topics.endOffsets(written))
                        .entriesDiffering()
                        .keySet());
    }

    /** Returns empty if an open transaction has one of the offsets. */
    private static Optional<Map<TopicPartition, OffsetAndMetadata>> stableOffsets(
            LogAdmin topics, String groupId, Set<TopicPartition> partitions) {
        try {
            return Optional.of(topics.committedOffsets(groupId, partitions));
        } catch (UnstableOffsetCommitException pending) {
            return Optional.empty();
        }
    }

    public boolean isSettled() {
        return !hasPendingOffsets && open.isEmpty();
    }

    /** Returns the committed offset; 0 if there is none. */
    public long offsetOf(TopicPartition partition) {
        OffsetAndMetadata committed = offsets.get(partition);
        return committed == null ? 0 : committed.offset();
    }

    public long endOf(TopicPartition partition) {
        return Objects.requireNonNull(ends.get(partition));
    }
}
