package io.streamwright.log;

import java.util.Map;

/**
 * The description of a topic.
 *
 * @param name the topic name
 * @param partitions the number of partitions, at least one
 * @param config Kafka topic settings, such as {@code cleanup.policy}
 */
public record TopicSpec(String name, int partitions, Map<String, String> config) {
    public TopicSpec {
        config = Map.copyOf(config);
        if (partitions < 1) {
            throw new IllegalArgumentException("topic " + name + " needs at least one partition, not " + partitions);
        }
    }
}
