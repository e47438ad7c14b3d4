package io.streamwright.transaction.committer;

import io.streamwright.log.client.CommitResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The repartition topics whose records an instance offers to its own readers, and how far it has written their partitions.
 *
 * <p>A task that opens may have records in them from another instance, or from a commit without a response. A partition is
 * offered again once a later commit has written to it, since that commit's offset is beyond those records.
 *
 * <p>Thread-safe: guarded by its own lock.
 */
final class OfferedTopics {
    private final Set<String> topics;
    private final Map<TopicPartition, Long> nextOffsets = new HashMap<>();
    private final Set<TopicPartition> writtenSinceOpening = new HashSet<>();
    private long openings;

    OfferedTopics(Set<String> topics) {
        this.topics = Set.copyOf(topics);
    }

    boolean includes(TopicPartition partition) {
        return topics.contains(partition.topic());
    }

    synchronized void taskOpened() {
        openings++;
        writtenSinceOpening.clear();
    }

    synchronized long openings() {
        return openings;
    }

    synchronized void written(CommitResult result, long openingsAtSeal) {
        result.nextOffsets().forEach((partition, offset) -> {
            if (includes(partition)) {
                nextOffsets.merge(partition, offset, Math::max);
                if (openingsAtSeal == openings) {
                    writtenSinceOpening.add(partition);
                }
            }
        });
    }

    /** Returns an offset beyond all committed records of the instance's tasks; null if none is known. */
    synchronized @Nullable Long writtenOffset(TopicPartition partition) {
        return writtenSinceOpening.contains(partition) ? nextOffsets.get(partition) : null;
    }
}
