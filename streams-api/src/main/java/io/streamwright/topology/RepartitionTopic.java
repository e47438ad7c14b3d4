package io.streamwright.topology;

import java.util.OptionalInt;

/**
 * An internal topic that repartitions records by their new key between two sub-topologies.
 *
 * @param partitions the requested partition count; if empty, the highest partition count among the inputs of the
 *     writing sub-topology
 */
public record RepartitionTopic(TopicRef topic, OptionalInt partitions) {
    private static final String SUFFIX = "-repartition";

    public RepartitionTopic {
        if (!topic.internal()) {
            throw new IllegalArgumentException("a repartition topic is internal: " + topic.name());
        }
        if (partitions.isPresent() && partitions.getAsInt() < 1) {
            throw new IllegalArgumentException("repartition topic " + topic.name()
                    + " needs at least one partition, not " + partitions.getAsInt());
        }
    }

    /** Returns the name that replaces {@code plain} when the topic's aggregation combines; for other names, that name. */
    public static String combined(String plain) {
        return plain.endsWith(SUFFIX)
                ? plain.substring(0, plain.length() - SUFFIX.length()) + "-combined" + SUFFIX
                : plain;
    }
}
