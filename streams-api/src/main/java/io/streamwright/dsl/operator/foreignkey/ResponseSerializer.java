package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.topology.DefaultSerdesAware;
import java.nio.ByteBuffer;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes subscription responses in the Kafka Streams format.
 *
 * <pre>
 * version  1 byte, 0; the highest bit is set if there is no hash
 * hash     16 bytes, if present
 * value    the right row's serialized value; empty if there is no row
 * </pre>
 *
 * <p>Confined to the task's thread.
 */
public final class ResponseSerializer<V> implements Serializer<SubscriptionResponse<V>>, DefaultSerdesAware {
    static final byte VERSION = 0;
    private @Nullable Serializer<V> values;

    /** Wraps a value serializer; null selects the configured default. */
    public ResponseSerializer(@Nullable Serializer<V> values) {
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

    @Override
    public byte[] serialize(String topic, SubscriptionResponse<V> response) {
        throw new UnsupportedOperationException("subscription responses are serialized with headers only");
    }

    @Override
    public byte[] serialize(String topic, Headers headers, SubscriptionResponse<V> response) {
        byte[] value = value(topic, headers, response.foreignValue());
        RowHash hash = response.rowHash();
        ByteBuffer buffer = ByteBuffer.allocate(1 + (hash == null ? 0 : RowHash.BYTES) + value.length);
        if (hash == null) {
            buffer.put((byte) (VERSION | SubscriptionSerde.WITHOUT_HASH));
        } else {
            buffer.put(VERSION);
            hash.to(buffer);
        }
        return buffer.put(value).array();
    }

    private byte[] value(String topic, Headers headers, @Nullable V value) {
        if (value == null) {
            return new byte[0];
        }
        if (values == null) {
            throw new ConfigException("no value serde for the right table of the foreign-key join that writes topic "
                    + topic + ": give the table one, or configure default.value.serde");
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
