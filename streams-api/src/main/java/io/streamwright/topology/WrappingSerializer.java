package io.streamwright.topology;

import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A serializer of the DSL's own records, which contain values of the user. As thread-safe as a serializer that the user gave.
 *
 * @param <T> the records
 * @param <V> the values
 */
public abstract class WrappingSerializer<T, V> implements Serializer<T>, DefaultSerdesAware {
    @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
    private final ThreadDefault<Serializer<V>> byDefault =
            new ThreadDefault<>(serde -> (Serializer<V>) serde.serializer());

    private final @Nullable Serializer<V> given;

    /** Wraps a value serializer; null selects the configured default. */
    protected WrappingSerializer(@Nullable Serializer<V> values) {
        this.given = values;
    }

    @Override
    public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
        byDefault.use(valueSerde);
    }

    @Override
    public boolean needsDefault() {
        return given == null;
    }

    /** Returns the error message for a missing value serde. */
    protected abstract String missingSerde(String topic);

    protected byte[] bytes(String topic, Headers headers, V value) {
        Serializer<V> values =
                given != null ? given : byDefault.get().orElseThrow(() -> new ConfigException(missingSerde(topic)));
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
        if (given != null) {
            given.close();
        }
    }
}
