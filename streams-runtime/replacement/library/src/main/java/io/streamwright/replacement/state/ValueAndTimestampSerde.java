package io.streamwright.replacement.state;

import io.streamwright.state.ValueAndTimestamp;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Serializes a value with its timestamp as a timestamped store does: eight bytes of time, then the value. */
public class ValueAndTimestampSerde<V> implements Serde<ValueAndTimestamp<V>> {
    private final Serde<V> values;

    /** Creates a serde that configures and closes the given one. */
    public ValueAndTimestampSerde(Serde<V> values) {
        this.values = Objects.requireNonNull(values, "valueSerde cannot be null");
    }

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        values.configure(configs, isKey);
    }

    @Override
    public Serializer<ValueAndTimestamp<V>> serializer() {
        return this::write;
    }

    private byte @Nullable [] write(String topic, @Nullable ValueAndTimestamp<V> data) {
        if (data == null) {
            return null;
        }
        byte[] value = values.serializer().serialize(topic, data.value());
        return value == null
                ? null
                : ByteBuffer.allocate(Long.BYTES + value.length)
                        .putLong(data.timestamp())
                        .put(value)
                        .array();
    }

    @Override
    public Deserializer<ValueAndTimestamp<V>> deserializer() {
        return this::read;
    }

    private @Nullable ValueAndTimestamp<V> read(String topic, byte @Nullable [] bytes) {
        if (bytes == null) {
            return null;
        }
        V value = values.deserializer().deserialize(topic, Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
        return ValueAndTimestamp.make(value, ByteBuffer.wrap(bytes).getLong());
    }

    @Override
    public void close() {
        values.close();
    }
}
