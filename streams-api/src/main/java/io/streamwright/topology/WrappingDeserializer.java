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
    private final @Nullable Deserializer<V> given;

    @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
    private final ThreadDefault<Deserializer<V>> byDefault =
            new ThreadDefault<>(serde -> (Deserializer<V>) serde.deserializer());

    protected WrappingDeserializer(RowKind kind, @Nullable Deserializer<V> values) {
        this.kind = kind;
        this.given = values;
    }

    @Override
    public HeldData held(@Nullable Serde<?> keys) {
        return HeldData.of(kind, keys, HeldData.serde(null, given));
    }

    @Override
    public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
        byDefault.use(valueSerde);
    }

    /** Returns the message that says where to give a value serde. */
    protected abstract String missingSerde(String topic);

    /** Deserializes the next {@code length} bytes as a value. */
    protected V value(String topic, Headers headers, ByteBuffer body, int length) {
        Deserializer<V> values =
                given != null ? given : byDefault.get().orElseThrow(() -> new ConfigException(missingSerde(topic)));
        return values.deserialize(topic, headers, FieldBytes.takeRequired(body, length));
    }

    @Override
    public void close() {
        if (given != null) {
            given.close();
        }
    }
}
