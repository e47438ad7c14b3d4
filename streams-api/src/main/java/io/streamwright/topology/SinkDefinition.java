package io.streamwright.topology;

import io.streamwright.sink.TransactionalSink;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * A transactional sink in a topology.
 *
 * @param keySerde null for the configured default
 * @param valueSerde null for the configured default
 */
public record SinkDefinition<K extends @Nullable Object, V extends @Nullable Object>(
        String name,
        TransactionalSink<K, V> sink,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde) {
    /** Follows the sink's name in that of its topic, which tools therefore treat as a repartition topic. */
    public static final String TOPIC_SUFFIX = "-to-sink-repartition";

    /** The default of {@code sink.retention.ms}. */
    public static final long DEFAULT_RETENTION_MS = 3_600_000;

    /** Returns the internal topic of a sink, or of the sinks that share one under this name. */
    public static TopicRef topicOf(String name) {
        return TopicRef.internal(name + TOPIC_SUFFIX);
    }

    /** Returns the name of the node through which a table's rows reach its mirror. */
    public static String refillNodeOf(String sink) {
        return sink + "-sink-refill";
    }

    /** Returns the name of the sink that reads an application's topic; empty for other topics. */
    public static Optional<String> readerOf(String applicationId, String topic) {
        int start = applicationId.length() + 1;
        int end = topic.length() - TOPIC_SUFFIX.length();
        return start < end && topic.startsWith(applicationId + "-") && topic.endsWith(TOPIC_SUFFIX)
                ? Optional.of(topic.substring(start, end))
                : Optional.empty();
    }
}
