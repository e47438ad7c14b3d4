package io.streamwright.dsl.operator;

import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.SerdeFactory;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkTopic;
import io.streamwright.topology.ThreadDefault;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes for a shared topic under the name of the sink's own, so that a schema registry keeps one subject for each
 * sink. As thread-safe as the user's serializer.
 */
public final class OwnTopicSerializer implements Serializer<Object>, DefaultSerdesAware {
    private final SinkTopic shared;
    private final String sink;
    private final boolean isKey;
    private final @Nullable Serializer<?> given;

    private final ThreadDefault<Serializer<?>> byDefault = new ThreadDefault<>(Serde::serializer);

    public OwnTopicSerializer(SinkTopic shared, SinkDefinition<?, ?> sink, boolean isKey) {
        Serde<?> serde = isKey ? sink.keySerde() : sink.valueSerde();
        this.shared = shared;
        this.sink = sink.name();
        this.isKey = isKey;
        this.given = serde == null ? null : serde.serializer();
    }

    @Override
    public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
        byDefault.use(isKey ? keySerde : valueSerde);
        if (given instanceof DefaultSerdesAware aware) {
            aware.useDefaults(keySerde, valueSerde);
        }
    }

    @Override
    public byte[] serialize(String topic, Object data) {
        return serialize(topic, new RecordHeaders(), data);
    }

    @Override
    @SuppressWarnings("unchecked") // types were checked at the DSL call
    public byte[] serialize(String topic, Headers headers, Object data) {
        var serializer =
                (Serializer<Object>) (given != null ? given : byDefault.get().orElseThrow());
        return serializer.serialize(shared.ownTopicOf(sink, topic), headers, data);
    }
}
