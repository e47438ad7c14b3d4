package io.streamwright.task.graph;

import io.streamwright.errors.ProductionExceptionHandler.SerializationExceptionOrigin;
import io.streamwright.processor.api.Record;
import io.streamwright.settings.Dialect;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * The key or value serializer of a sink.
 *
 * <p>Owner: the task, as serializers need not be thread-safe.
 *
 * @param origin whether it is for keys or for values
 * @param isDefault whether the serializer comes from the configured default serde
 * @param remedy where the user can set another serde, for error messages
 * @param usesHeaders whether the serializer must be given the record's headers
 */
record OutputFormat(
        SerializationExceptionOrigin origin,
        Serializer<Object> serializer,
        boolean isDefault,
        String remedy,
        boolean usesHeaders) {
    OutputFormat(SerializationExceptionOrigin origin, Serializer<Object> serializer, boolean isDefault, String remedy) {
        this(origin, serializer, isDefault, remedy, SerdeHeaders.reachSerializer(serializer));
    }

    /** Serializes the key or the value of a record. */
    byte @Nullable [] serialize(String topic, Record<?, ?> record, @Nullable Object data) {
        if (data == null && !Dialect.CURRENT.passesNullToSerdes()) {
            return null;
        }
        return usesHeaders ? serializer.serialize(topic, record.headers(), data) : serializer.serialize(topic, data);
    }

    boolean isKey() {
        return origin == SerializationExceptionOrigin.KEY;
    }

    /** Returns the message for a serialization error, with a suggested fix. */
    String mismatch(@Nullable Object data, String topic) {
        String part = isKey() ? "key" : "value";
        String setting = "default." + part + ".serde";
        return "cannot serialize the " + part
                + (data == null ? " null" : " of type " + data.getClass().getName()) + " for topic " + topic
                + " with " + InputFormat.nameOf(serializer)
                + (isDefault ? ", the default of " + setting : ", which the topology specifies")
                + "; give a serde for that type " + remedy
                + (isDefault ? ", or set " + setting : "");
    }
}
