package io.streamwright.task.graph;

import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Tells whether a serializer or deserializer can see a record's headers. Most inherit the default method, which ignores
 * them, so a record without headers needs no empty {@link Headers} object for the call.
 */
final class SerdeHeaders {
    private SerdeHeaders() {}

    static boolean reachSerializer(Serializer<?> serializer) {
        return overrides(serializer, Serializer.class, "serialize", Object.class);
    }

    static boolean reachDeserializer(Deserializer<?> deserializer) {
        return overrides(deserializer, Deserializer.class, "deserialize", byte[].class);
    }

    private static boolean overrides(Object serde, Class<?> type, String method, Class<?> data) {
        try {
            return serde.getClass()
                            .getMethod(method, String.class, Headers.class, data)
                            .getDeclaringClass()
                    != type;
        } catch (NoSuchMethodException | LinkageError unknown) {
            return true; // as when another method of the class names a missing optional dependency
        }
    }
}
