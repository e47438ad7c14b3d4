package io.streamwright.topology;

import io.streamwright.processor.StreamPartitioner;
import io.streamwright.processor.TopicNameExtractor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A topology node that writes to topics.
 *
 * @param name the node's name
 * @param parents the nodes that forward to it
 * @param target which topic each record goes to
 * @param keySerializer null to use the configured default key serde
 * @param valueSerializer null to use the configured default value serde
 * @param partitioner null to partition by the hash of the serialized key, as Kafka's producer does
 * @param serdes those that the DSL took the serializers from, with which tools can read the topic
 */
public record SinkNode(
        String name,
        List<String> parents,
        Target target,
        @Nullable Serializer<?> keySerializer,
        @Nullable Serializer<?> valueSerializer,
        @Nullable StreamPartitioner<?, ?> partitioner,
        Optional<HeldData.Part> serdes)
        implements TopologyNode {
    public SinkNode(
            String name,
            List<String> parents,
            Target target,
            @Nullable Serializer<?> keySerializer,
            @Nullable Serializer<?> valueSerializer,
            @Nullable StreamPartitioner<?, ?> partitioner) {
        this(name, parents, target, keySerializer, valueSerializer, partitioner, Optional.empty());
    }

    public SinkNode {
        parents = List.copyOf(parents);
    }

    /** Returns its topic; empty if it chooses one for each record. */
    public Optional<TopicRef> topic() {
        return target instanceof FixedTopic fixed ? Optional.of(fixed.topic()) : Optional.empty();
    }

    /** Returns a copy with additional parents. */
    SinkNode withParents(Collection<String> further) {
        List<String> all = new ArrayList<>(parents);
        all.addAll(further);
        return new SinkNode(name, all, target, keySerializer, valueSerializer, partitioner, serdes);
    }

    /** Where a sink's records go. */
    public sealed interface Target {}

    /** Sends every record to the same topic. */
    public record FixedTopic(TopicRef topic) implements Target {}

    /** Sends each record to the topic that the extractor chooses, which must exist. */
    public record ChosenTopic(TopicNameExtractor<?, ?> extractor) implements Target {}
}
