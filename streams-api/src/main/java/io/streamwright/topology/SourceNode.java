package io.streamwright.topology;

import io.streamwright.AutoOffsetReset;
import io.streamwright.processor.FailOnInvalidTimestamp;
import io.streamwright.processor.TimestampExtractor;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A node that reads topics.
 *
 * @param name the node's name
 * @param topics the topics read; empty if {@code pattern} selects them
 * @param pattern selects topics by name; empty if {@code topics} names them
 * @param keyDeserializer null: the deserializer of the configured default key serde
 * @param valueDeserializer null: the deserializer of the configured default value serde
 * @param timestampExtractor null: the configured default extractor
 * @param offsetReset null: the configured default
 */
public record SourceNode(
        String name,
        List<TopicRef> topics,
        Optional<Pattern> pattern,
        @Nullable Deserializer<?> keyDeserializer,
        @Nullable Deserializer<?> valueDeserializer,
        @Nullable TimestampExtractor timestampExtractor,
        @Nullable AutoOffsetReset offsetReset)
        implements TopologyNode {
    public SourceNode {
        topics = List.copyOf(topics);
        if (topics.isEmpty() == pattern.isEmpty()) {
            throw new IllegalArgumentException("source " + name + " needs either topics or a pattern");
        }
    }

    /** Returns whether it names a topic, or has a pattern that matches it. Patterns leave out internal topics. */
    public boolean reads(TopicRef topic) {
        return topics.contains(topic) || (!topic.internal() && matches(topic.name()));
    }

    /** Returns whether it has a pattern that matches a name. */
    public boolean matches(String topic) {
        return pattern.filter(names -> names.matcher(topic).matches()).isPresent();
    }

    /** Returns whether it names a topic, given by its full name. */
    public boolean names(String topic, String applicationId) {
        return topics.stream().anyMatch(own -> own.resolve(applicationId).equals(topic));
    }

    /** Returns the declared data of its topics, given the serializers of their writer if there is one. */
    public HeldData held(@Nullable Serializer<?> keyWriter, @Nullable Serializer<?> valueWriter) {
        Serde<?> keys = HeldData.serde(keyWriter, keyDeserializer);
        return valueDeserializer instanceof HeldData.OfTopic declared
                ? declared.held(keys)
                : HeldData.of(RowKind.RECORDS, keys, HeldData.serde(valueWriter, valueDeserializer));
    }

    @Override
    public List<String> parents() {
        return List.of();
    }

    /** Returns the source of an internal topic, whose records keep their timestamps. */
    public static SourceNode ofRepartitionTopic(
            String name, TopicRef topic, @Nullable Deserializer<?> keys, @Nullable Deserializer<?> values) {
        return new SourceNode(name, List.of(topic), Optional.empty(), keys, values, new FailOnInvalidTimestamp(), null);
    }
}
