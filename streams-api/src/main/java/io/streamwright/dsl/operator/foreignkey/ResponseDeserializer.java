package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.topology.RowKind;
import io.streamwright.topology.WrappingDeserializer;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes the subscription responses of a foreign-key join, in the format of {@link ResponseSerializer}.
 *
 * @param <V> the values of the right table
 */
public final class ResponseDeserializer<V> extends WrappingDeserializer<SubscriptionResponse<V>, V> {

    /** Wraps a value deserializer; null selects the configured default. */
    public ResponseDeserializer(@Nullable Deserializer<V> values) {
        super(RowKind.RESPONSES, values);
    }

    @Override
    public SubscriptionResponse<V> deserialize(String topic, byte[] data) {
        throw new UnsupportedOperationException("subscription responses are deserialized with headers only");
    }

    @Override
    public SubscriptionResponse<V> deserialize(String topic, Headers headers, byte[] data) {
        if (data == null || data.length == 0) {
            throw malformed(topic, "it is empty");
        }
        ByteBuffer buffer = ByteBuffer.wrap(data);
        int first = buffer.get();
        int version = first & ~SubscriptionSerde.WITHOUT_HASH & 0xFF;
        boolean hasHash = (first & SubscriptionSerde.WITHOUT_HASH) == 0;
        if (version != ResponseSerializer.VERSION) {
            throw malformed(topic, "its version is " + version + ", which a newer release wrote");
        }
        if (hasHash && buffer.remaining() < RowHash.BYTES) {
            throw malformed(topic, "it has " + data.length + " bytes");
        }
        RowHash hash = hasHash ? RowHash.from(buffer) : null;
        boolean hasValue = buffer.hasRemaining() || ResponseSerializer.hasEmptyValue(headers);
        ResponseSerializer.markEmptyValue(headers, false); // or the result would have it
        V value = hasValue ? value(topic, headers, buffer, buffer.remaining()) : null;
        return new SubscriptionResponse<>(hash, value, null);
    }

    @Override
    protected String missingSerde(String topic) {
        return "no value serde for the right table of the foreign-key join that reads topic " + topic
                + ": give the table one, or configure default.value.serde";
    }

    private static SerializationException malformed(String topic, String why) {
        return new SerializationException("record of topic " + topic + " is not a subscription response: " + why);
    }
}
