package io.streamwright.log.embedded.read;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A topic of the embedded log as clients see it.
 *
 * @param policy the retention and compaction that are in effect
 * @param unconfirmed cleanup settings that are stored, but not in effect until the user confirms
 *     them
 * @param views the readable offsets and cached batches of each partition, in order
 */
public record PublishedTopic(
        TopicSpec spec, Uuid id, CleanupPolicy policy, Map<String, String> unconfirmed, List<PartitionView> views) {
    public PublishedTopic {
        unconfirmed = Map.copyOf(unconfirmed);
        views = List.copyOf(views);
    }
}
