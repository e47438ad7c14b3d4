package io.streamwright.task.graph;

import io.streamwright.errors.UnusableSerdeException;
import io.streamwright.processor.TaskId;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a default serde that is not configured, so that only a record that needs it fails.
 *
 * @param part {@code key} or {@code value}
 */
record MissingSerde(TaskId task, String part) implements Serde<Object> {
    @Override
    public Serializer<Object> serializer() {
        return (topic, data) -> requireNull(data);
    }

    @Override
    public Deserializer<Object> deserializer() {
        return (topic, data) -> requireNull(data);
    }

    private byte @Nullable [] requireNull(@Nullable Object data) {
        if (data != null) {
            throw new UnusableSerdeException(advice(), failure());
        }
        return null;
    }

    ConfigException failure() {
        return new ConfigException(advice());
    }

    private String advice() {
        return "task " + task + " needs a default " + part + " serde: set default." + part
                + ".serde, or name a serde where the topology leaves it open";
    }
}
