package io.streamwright.task.graph;

import io.streamwright.errors.UnusableSerdeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a default serde that is not configured or cannot be created, so that only a record that needs it fails.
 *
 * @param failure says why there is no serde
 */
public record MissingSerde(KafkaException failure) implements Serde<Object> {
    @Override
    public Serializer<Object> serializer() {
        return (_, data) -> requireNull(data);
    }

    @Override
    public Deserializer<Object> deserializer() {
        return (_, data) -> requireNull(data);
    }

    private byte @Nullable [] requireNull(@Nullable Object data) {
        if (data != null) {
            throw new UnusableSerdeException(String.valueOf(failure.getMessage()), failure);
        }
        return null;
    }
}
