package io.streamwright.topology;

import java.util.OptionalInt;

/**
 * An internal topic that repartitions records by their new key between two sub-topologies.
 *
 * @param partitions the requested partition count; if empty, the highest partition count among the inputs of the
 *     writing sub-topology
 */
public record RepartitionTopic(TopicRef topic, OptionalInt partitions) {
    public RepartitionTopic {
        if (!topic.internal()) {
            throw new IllegalArgumentException("a repartition topic is internal: " + topic.name());
        }
        if (partitions.isPresent() && partitions.getAsInt() < 1) {
            throw new IllegalArgumentException("repartition topic " + topic.name()
                    + " needs at least one partition, not " + partitions.getAsInt());
        }
    }
}
