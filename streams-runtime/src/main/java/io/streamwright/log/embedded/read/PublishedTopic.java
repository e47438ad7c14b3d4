package io.streamwright.log.embedded.read;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A topic as clients see it.
 *
 * @param policy the cleanup that is in effect
 * @param unconfirmed the cleanup settings that are not in effect yet
 * @param views one for each partition, in order
 */
public record PublishedTopic(
        TopicSpec spec, Uuid id, CleanupPolicy policy, Map<String, String> unconfirmed, List<PartitionView> views) {
    public PublishedTopic {
        unconfirmed = Map.copyOf(unconfirmed);
        views = List.copyOf(views);
    }
}
