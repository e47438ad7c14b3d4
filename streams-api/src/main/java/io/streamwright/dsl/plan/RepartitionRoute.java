package io.streamwright.dsl.plan;

import java.util.Optional;

/**
 * The names of a repartition topic and its nodes.
 *
 * @param topic the topic name, without the application id
 * @param filter the null-key filter; empty if none is needed
 */
public record RepartitionRoute(String topic, Optional<String> filter, String sink, String source) {
    private static final String SUFFIX = "-repartition";

    /** Appends {@code -repartition} to a prefix, unless it already ends with it. */
    public static String topicOf(String prefix) {
        return prefix.endsWith(SUFFIX) ? prefix : prefix + SUFFIX;
    }

    /**
     * Returns the names of a repartition topic's nodes, formed by appending {@code -filter}, {@code -sink} and {@code
     * -source} to {@code topic}.
     */
    public static RepartitionRoute namedAfter(String topic) {
        return new RepartitionRoute(topic, Optional.of(topic + "-filter"), topic + "-sink", topic + "-source");
    }
}
