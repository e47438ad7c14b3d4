package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Serializes subscriptions for the topic and the store, in the Kafka Streams format.
 *
 * <pre>
 * version    1 byte: 1, or 0 without a partition; the highest bit is set if there is no hash
 * request    1 byte
 * hash       16 bytes, if present
 * key        the left row's serialized key
 * partition  4 bytes, in version 1
 * </pre>
 */
public final class SubscriptionSerde implements Serde<Subscription>, OperatorRows {
    static final int WITHOUT_HASH = 0x80;
    private static final int VERSION = 1;
    private static final int VERSION_WITHOUT_PARTITION = 0;
    private static final Request[] REQUESTS = Request.values();

    public SubscriptionSerde() {}

    @Override
    public Kind kind() {
        return Kind.SUBSCRIPTIONS;
    }

    @Override
    public Serializer<Subscription> serializer() {
        return (_, subscription) -> subscription == null ? null : bytes(subscription);
    }

    @Override
    public Deserializer<Subscription> deserializer() {
        return new Reading();
    }

    private static byte[] bytes(Subscription subscription) {
        RowHash hash = subscription.rowHash();
        Integer partition = subscription.partition();
        byte[] key = subscription.primaryKey().get();
        int version = partition == null ? VERSION_WITHOUT_PARTITION : VERSION;
        ByteBuffer buffer = ByteBuffer.allocate(
                2 + (hash == null ? 0 : RowHash.BYTES) + key.length + (partition == null ? 0 : Integer.BYTES));
        buffer.put((byte) (hash == null ? version | WITHOUT_HASH : version));
        buffer.put((byte) subscription.request().number());
        if (hash != null) {
            hash.to(buffer);
        }
        buffer.put(key);
        if (partition != null) {
            buffer.putInt(partition);
        }
        return buffer.array();
    }

    private static Subscription subscription(String topic, byte[] data) {
        ByteBuffer buffer = ByteBuffer.wrap(data);
        int first = data.length == 0 ? 0 : buffer.get();
        int version = first & ~WITHOUT_HASH & 0xFF;
        boolean hasHash = (first & WITHOUT_HASH) == 0;
        if (version > VERSION) {
            throw malformed(topic, "its version is " + version + ", which a newer release wrote");
        }
        int trailer = version == VERSION_WITHOUT_PARTITION ? 0 : Integer.BYTES;
        if (data.length < 2 + (hasHash ? RowHash.BYTES : 0) + trailer) {
            throw malformed(topic, "it has " + data.length + " bytes");
        }
        Request request = request(topic, buffer.get());
        RowHash hash = hasHash ? RowHash.from(buffer) : null;
        byte[] key = new byte[buffer.remaining() - trailer];
        buffer.get(key);
        @Nullable Integer partition = trailer == 0 ? null : buffer.getInt();
        return new Subscription(hash, request, Bytes.wrap(key), partition);
    }

    private static Request request(String topic, int number) {
        for (Request request : REQUESTS) {
            if (request.number() == number) {
                return request;
            }
        }
        throw malformed(topic, "its request is " + number);
    }

    private static SerializationException malformed(String topic, String why) {
        return new SerializationException("record of topic " + topic + " is not a foreign-key subscription: " + why);
    }

    private static final class Reading implements Deserializer<Subscription>, HeldData.OfTopic {
        @Override
        public @Nullable Subscription deserialize(String topic, byte @Nullable [] data) {
            return data == null ? null : subscription(topic, data);
        }

        @Override
        public HeldData held(@Nullable Serde<?> keys) {
            return new HeldData(RowKind.REQUESTS, Map.of());
        }
    }
}
