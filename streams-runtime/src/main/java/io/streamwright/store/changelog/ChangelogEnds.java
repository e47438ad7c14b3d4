package io.streamwright.store.changelog;

import io.streamwright.log.LogTopics;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Looks up the offsets from which an assignor computes the lag of stores: the last stable offset of a changelog, and the
 * committed offset of a source topic that serves as one.
 *
 * <p>Thread-safe: holds nothing.
 */
public final class ChangelogEnds {
    private ChangelogEnds() {}

    /**
     * Looks the ends up.
     *
     * @param topics of the log
     * @param applicationId the application, whose offsets count on source topics
     * @param changelogs all changelogs
     * @param sources those of them that are source topics
     * @throws org.apache.kafka.common.KafkaException if the log does not tell
     */
    public static Map<TopicPartition, Long> of(
            LogTopics topics,
            String applicationId,
            Collection<TopicPartition> changelogs,
            Collection<TopicPartition> sources) {
        Map<TopicPartition, Long> ends = new HashMap<>(topics.stableOffsets(changelogs));
        if (!sources.isEmpty()) {
            Map<TopicPartition, OffsetAndMetadata> committed = topics.committedOffsets(applicationId, sources);
            for (TopicPartition source : sources) {
                OffsetAndMetadata consumed = committed.get(source);
                ends.merge(source, consumed == null ? 0L : consumed.offset(), Math::min);
            }
        }
        return ends;
    }
}
