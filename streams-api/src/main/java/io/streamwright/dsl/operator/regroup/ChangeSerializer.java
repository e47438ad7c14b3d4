package io.streamwright.dsl.operator.regroup;

import io.streamwright.bytes.Varints;
import io.streamwright.dsl.operator.Change;
import io.streamwright.topology.WrappingSerializer;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Writes updates of groups to a repartition topic, in the format of Kafka Streams (KIP-904).
 *
 * <pre>
 * old value only:   old, 0
 * new value only:   new, 1
 * both:             length of new as a zig-zag varint, new, old, 2
 * </pre>
 *
 * @param <V> the values
 */
public final class ChangeSerializer<V> extends WrappingSerializer<Change<V>, V> {
    static final byte OLD_ONLY = 0;
    static final byte NEW_ONLY = 1;
    static final byte BOTH = 2;

    private final String repartitionTopic;

    /** Wraps a value serializer; null selects the configured default. The topic name is for error messages. */
    public ChangeSerializer(String repartitionTopic, @Nullable Serializer<V> values) {
        super(values);
        this.repartitionTopic = repartitionTopic;
    }

    @Override
    public byte[] serialize(String topic, Change<V> change) {
        throw new UnsupportedOperationException("updates of a grouped table are serialized with headers only");
    }

    @Override
    public byte[] serialize(String topic, Headers headers, Change<V> change) {
        byte[] newData = change.newValue() == null ? null : bytes(topic, headers, change.newValue());
        byte[] oldData = change.oldValue() == null ? null : bytes(topic, headers, change.oldValue());
        if (newData != null && oldData != null) {
            return both(newData, oldData);
        }
        if (newData != null) {
            return flagged(newData, NEW_ONLY);
        }
        if (oldData != null) {
            return flagged(oldData, OLD_ONLY);
        }
        throw new SerializationException(
                "update for topic " + topic + " has neither an old nor a new value: a table operator upstream made it");
    }

    @Override
    protected String missingSerde(String topic) {
        return "no value serde for repartition topic " + repartitionTopic
                + ": pass one with Grouped, or configure default.value.serde";
    }

    private static byte[] both(byte[] newData, byte[] oldData) {
        long length = Varints.zigzag(newData.length);
        byte[] result = new byte[Varints.sizeOf(length) + newData.length + oldData.length + 1];
        return ByteBuffer.wrap(result)
                .position(Varints.put(result, 0, length))
                .put(newData)
                .put(oldData)
                .put(BOTH)
                .array();
    }

    private static byte[] flagged(byte[] data, byte flag) {
        return ByteBuffer.allocate(data.length + 1).put(data).put(flag).array();
    }
}
