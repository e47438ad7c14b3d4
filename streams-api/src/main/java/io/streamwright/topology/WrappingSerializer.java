package io.streamwright.topology;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A serializer of the DSL's own records, which contain values of the user. Confined to the task's thread.
 *
 * @param <T> the records
 * @param <V> the values
 */
public abstract class WrappingSerializer<T, V> implements Serializer<T>, DefaultSerdesAware {
    private @Nullable Serializer<V> values;

    /** Wraps a value serializer; null selects the configured default. */
    protected WrappingSerializer(@Nullable Serializer<V> values) {
        this.values = values;
    }

    @Override
    @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
    public void useDefaults(@Nullable Serde<?> keySerde, @Nullable Serde<?> valueSerde) {
        if (values == null && valueSerde != null) {
            values = (Serializer<V>) valueSerde.serializer();
        }
    }

    @Override
    public boolean needsDefault() {
        return values == null;
    }

    /** Returns the error message for a missing value serde. */
    protected abstract String missingSerde(String topic);

    protected byte[] bytes(String topic, Headers headers, V value) {
        if (values == null) {
            throw new ConfigException(missingSerde(topic));
        }
        byte[] data = values.serialize(topic, headers, value);
        if (data == null) {
            throw new SerializationException("serializer " + values.getClass().getName()
                    + " returned null for a value of " + value.getClass().getName() + " for topic " + topic
                    + ": only null may be serialized as null");
        }
        return data;
    }

    @Override
    public void close() {
        if (values != null) {
            values.close();
        }
    }
}
