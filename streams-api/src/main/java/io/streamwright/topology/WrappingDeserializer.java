package io.streamwright.topology;

import io.streamwright.bytes.FieldBytes;
import java.nio.ByteBuffer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link WrappingSerializer} wrote. Values are read by the given deserializer, or else the default one. */
public abstract class WrappingDeserializer<T, V> implements Deserializer<T>, DefaultSerdesAware, HeldData.OfTopic {
    private final RowKind kind;
    private @Nullable Deserializer<V> values;

    protected WrappingDeserializer(RowKind kind, @Nullable Deserializer<V> values) {
        this.kind = kind;
        this.values = values;
    }

    @Override
    public HeldData held(@Nullable Serde<?> keys) {
        return HeldData.of(kind, keys, HeldData.serde(null, values));
    }

    @Override
    @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
    public void useDefaults(@Nullable Serde<?> keySerde, @Nullable Serde<?> valueSerde) {
        if (values == null && valueSerde != null) {
            values = (Deserializer<V>) valueSerde.deserializer();
        }
    }

    /** Returns the message that says where to give a value serde. */
    protected abstract String missingSerde(String topic);

    /** Deserializes the next {@code length} bytes as a value. */
    protected V value(String topic, Headers headers, ByteBuffer body, int length) {
        if (values == null) {
            throw new ConfigException(missingSerde(topic));
        }
        return values.deserialize(topic, headers, FieldBytes.takeRequired(body, length));
    }

    @Override
    public void close() {
        if (values != null) {
            values.close();
        }
    }
}
