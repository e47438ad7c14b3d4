package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.topology.WrappingSerializer;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Headers;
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
 * <p>A value without bytes, such as a default Protobuf message, is told from a missing row by a header. Kafka Streams ignores it.
 */
public final class ResponseSerializer<V> extends WrappingSerializer<SubscriptionResponse<V>, V> {
    static final byte VERSION = 0;

    private static final String EMPTY_VALUE = "streamwright.emptyValue";

    /** Wraps a value serializer; null selects the configured default. */
    public ResponseSerializer(@Nullable Serializer<V> values) {
        super(values);
    }

    @Override
    public byte[] serialize(String topic, SubscriptionResponse<V> response) {
        throw new UnsupportedOperationException("subscription responses are serialized with headers only");
    }

    @Override
    public byte[] serialize(String topic, Headers headers, SubscriptionResponse<V> response) {
        byte[] value = response.foreignValue() == null ? new byte[0] : bytes(topic, headers, response.foreignValue());
        markEmptyValue(headers, response.foreignValue() != null && value.length == 0);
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

    /** Returns whether the headers of a response say that it has a value of no bytes. */
    public static boolean hasEmptyValue(Headers headers) {
        return headers.lastHeader(EMPTY_VALUE) != null;
    }

    /** Adds or removes the header of a response whose value has no bytes. */
    public static void markEmptyValue(Headers headers, boolean isEmpty) {
        if (hasEmptyValue(headers)) {
            headers.remove(EMPTY_VALUE);
        }
        if (isEmpty) {
            headers.add(EMPTY_VALUE, new byte[0]);
        }
    }

    @Override
    protected String missingSerde(String topic) {
        return "no value serde for the right table of the foreign-key join that writes topic " + topic
                + ": give the table one, or configure default.value.serde";
    }
}
