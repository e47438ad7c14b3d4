package io.streamwright.dsl.operator.regroup;

import io.streamwright.bytes.FieldBytes;
import io.streamwright.bytes.Varints;
import io.streamwright.dsl.operator.Change;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.WrappingDeserializer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes the old and new values that {@link ChangeSerializer} writes to the repartition topic of {@code
 * KTable.groupBy}. Also accepts the Kafka Streams variant with flags 3 to 5, in which an "is latest" byte precedes the
 * flag (KIP-914).
 */
public final class ChangeDeserializer<V> extends WrappingDeserializer<Change<V>, V> {
    private static final int FLAGS_WITH_LATEST = 3;

    private final String repartitionTopic;

    /** Wraps a value deserializer; null selects the configured default. The topic name is for error messages. */
    public ChangeDeserializer(String repartitionTopic, @Nullable Deserializer<V> values) {
        super(RowKind.CHANGES, values);
        this.repartitionTopic = repartitionTopic;
    }

    @Override
    public Change<V> deserialize(String topic, byte[] data) {
        throw new UnsupportedOperationException("updates of a grouped table are deserialized with headers only");
    }

    @Override
    public Change<V> deserialize(String topic, Headers headers, byte[] data) {
        if (data == null || data.length == 0) {
            throw malformed(topic, "it is empty");
        }
        byte flag = data[data.length - 1];
        boolean saysLatest = flag >= FLAGS_WITH_LATEST;
        int length = data.length - (saysLatest ? 2 : 1);
        if (length < 0) {
            throw malformed(topic, "it ends before its flags");
        }
        ByteBuffer body = ByteBuffer.wrap(data, 0, length);
        int kind = saysLatest ? flag - FLAGS_WITH_LATEST : flag;
        return switch (kind) {
            case ChangeSerializer.OLD_ONLY -> new Change<>(null, value(topic, headers, body, body.remaining()));
            case ChangeSerializer.NEW_ONLY -> new Change<>(value(topic, headers, body, body.remaining()), null);
            case ChangeSerializer.BOTH -> {
                V newValue = value(topic, headers, body, length(topic, body));
                yield new Change<>(newValue, value(topic, headers, body, body.remaining()));
            }
            default -> throw malformed(topic, "its flag is " + flag);
        };
    }

    private static int length(String topic, ByteBuffer body) {
        try {
            return FieldBytes.checked(body, Varints.readSigned(body));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw malformed(topic, "the length of its new value is malformed");
        }
    }

    @Override
    protected String missingSerde(String topic) {
        return "no value serde for repartition topic " + repartitionTopic
                + ": pass one with Grouped, or configure default.value.serde";
    }

    private static SerializationException malformed(String topic, String why) {
        return new SerializationException(
                "record of repartition topic " + topic + " is not an update of a grouped table: " + why);
    }
}
