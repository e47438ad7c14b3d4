package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.errors.StreamsException;
import io.streamwright.processor.api.ProcessingContext;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The serdes with which a foreign-key join serializes the keys and values that go into its subscriptions. A null serde
 * selects the configured default.
 *
 * <p>Serializers may register schemas by topic, so each one is given its own made-up topic name: the subscription topic
 * plus a suffix.
 *
 * @param registrationTopic the name of the subscription topic, without the application id
 * @param primaryKey the left table's key serde
 * @param value the left table's value serde
 * @param foreignKey the right table's key serde
 */
public record JoinSerdes<K, V, KO>(
        String registrationTopic,
        @Nullable Serde<K> primaryKey,
        @Nullable Serde<V> value,
        @Nullable Serde<KO> foreignKey) {

    Part<K> primaryKeys(ProcessingContext context) {
        return part("-pk", primaryKey, context, context::keySerde);
    }

    Part<KO> foreignKeys(ProcessingContext context) {
        return part("-fk", foreignKey, context, context::keySerde);
    }

    Part<V> values(ProcessingContext context) {
        return part("-vh", value, context, context::valueSerde);
    }

    @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
    private <T> Part<T> part(
            String suffix, @Nullable Serde<T> given, ProcessingContext context, Supplier<Serde<?>> byDefault) {
        Serde<T> serde = given != null ? given : (Serde<T>) byDefault.get();
        return new Part<>(context.applicationId() + "-" + registrationTopic + suffix, serde);
    }

    /**
     * The serde for one field of a foreign-key subscription, with the made-up topic name that is passed to it to keep
     * its registered schemas separate. Confined to the task's thread.
     */
    record Part<T>(String topic, Serde<T> serde) {

        byte[] bytes(Headers headers, T data) {
            byte[] bytes = serde.serializer().serialize(topic, headers, data);
            if (bytes == null) {
                throw new StreamsException("serializer "
                        + serde.serializer().getClass().getName() + " returned null for "
                        + data.getClass().getName()
                        + " for " + topic + ": only null may be serialized as null");
            }
            return bytes;
        }

        T read(Headers headers, byte[] bytes) {
            T data = serde.deserializer().deserialize(topic, headers, bytes);
            if (data == null) {
                throw new StreamsException("deserializer "
                        + serde.deserializer().getClass().getName() + " returned null for " + bytes.length
                        + " bytes for "
                        + topic);
            }
            return data;
        }
    }
}
