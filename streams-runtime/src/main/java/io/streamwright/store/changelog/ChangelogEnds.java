package io.streamwright.store.changelog;

import io.streamwright.log.LogTopics;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up the offsets from which an assignor computes the lag of stores: the last stable offset of a changelog, or the
 * committed offset of a source topic that serves as one.
 */
public final class ChangelogEnds {
    private ChangelogEnds() {}

    /**
     * Returns the end offset of each changelog.
     *
     * @param applicationId the group whose committed offsets apply to source topics
     * @param sources the changelogs that are source topics
     * @throws org.apache.kafka.common.KafkaException if a lookup fails
     */
    public static Map<TopicPartition, Long> of(
            LogTopics topics,
            String applicationId,
            Collection<TopicPartition> changelogs,
            Collection<TopicPartition> sources) {
        Map<TopicPartition, Long> ends = new HashMap<>(topics.stableOffsets(changelogs));
        if (!sources.isEmpty()) {
            Map<TopicPartition, OffsetAndMetadata> committed = topics.lastCommittedOffsets(applicationId);
            for (TopicPartition source : sources) {
                OffsetAndMetadata consumed = committed.get(source);
                ends.merge(source, consumed == null ? 0L : consumed.offset(), Math::min);
            }
        }
        return ends;
    }
}
