package io.streamwright.topology;

import io.streamwright.StreamsConfig;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/**
 * Names the topics of a shadow.
 *
 * <p>An output's name stands in the middle of its copy's name. The text before it tells apart ids of which one is a prefix of the
 * other. The text behind it keeps the copy from patterns and tools that go by the end of a name.
 *
 * @param id the shadow's application id
 */
public record ShadowTopics(String id) {
    private static final String INFIX = "-streamwright-shadow";
    private static final String SUFFIX = "-copy";
    private static final int MAX_NAME_LENGTH = 249;

    /** Returns empty unless the settings are those of a shadow. */
    public static Optional<ShadowTopics> of(StreamsConfig config) {
        return Optional.ofNullable(config.getString(StreamsConfig.SHADOW_OF_CONFIG))
                .map(_ -> new ShadowTopics(config.applicationId()));
    }

    /** Returns the topic that an application writes for one of its outputs. */
    public static String writtenFor(String output, StreamsConfig config) {
        return of(config).map(names -> names.copyOf(output)).orElse(output);
    }

    /** Returns the topic that an application writes for a sink. */
    public static String writtenFor(TopicRef topic, StreamsConfig config) {
        return topic.internal() ? topic.resolve(config.applicationId()) : writtenFor(topic.name(), config);
    }

    /** Returns all topics that an application writes for its sinks, except those that are chosen for each record. */
    public static Set<String> writtenFor(Blueprint topology, StreamsConfig config) {
        return topology.sinks().stream()
                .flatMap(sink -> sink.topic().stream())
                .map(topic -> writtenFor(topic, config))
                .collect(Collectors.toSet());
    }

    /** Returns the topic whose existence marks the application as a shadow. No reset deletes it. */
    public String mark() {
        return id + INFIX;
    }

    public boolean isCopy(String topic) {
        return topic.endsWith(SUFFIX)
                && topic.startsWith(mark() + "-")
                && topic.length() > mark().length() + SUFFIX.length();
    }

    /** Returns the copy of an output. A copy keeps its name. */
    public String copyOf(String output) {
        return isCopy(output) ? output : mark() + "-" + output + SUFFIX;
    }

    /** Throws a {@link ConfigException} if the copy of an output cannot be created for the length of its name. */
    public void checkLength(String output) {
        int length = copyOf(output).length();
        if (length > MAX_NAME_LENGTH) {
            throw new ConfigException("the copy of output " + output + " would have a name of " + length
                    + " characters, and a topic's has at most " + MAX_NAME_LENGTH
                    + ". Shorten the shadow's application.id or the output's name by " + (length - MAX_NAME_LENGTH));
        }
    }

    /** Returns the output for which a copy stands. Any other topic keeps its name. */
    public String declaredName(String topic) {
        return isCopy(topic) ? topic.substring(mark().length() + 1, topic.length() - SUFFIX.length()) : topic;
    }
}
