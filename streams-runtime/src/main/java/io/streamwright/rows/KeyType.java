package io.streamwright.rows;

import static io.streamwright.rows.SchemaObjects.call;

import java.util.Optional;

/**
 * The type of a key, without any window around it. A serializer that has written a key registers nothing for another of its type.
 *
 * @param definition the text of its schema, or else the name of its class
 */
public record KeyType(Optional<KeySchema> schema, String definition) {
    public static KeyType of(Object key) {
        return new KeyType(KeySchema.of(key), definitionOf(KeySchema.withoutWindow(key)));
    }

    private static String definitionOf(Object key) {
        try {
            if (SchemaObjects.isProtobuf(key)) {
                return call(call(call(key, "getDescriptorForType"), "getFile"), "toProto")
                        .toString();
            }
            return SchemaObjects.isAvro(key)
                    ? call(key, "getSchema").toString()
                    : key.getClass().getName();
        } catch (ReflectiveOperationException hasNoSchema) {
            return key.getClass().getName();
        }
    }

    /** Returns whether both have a schema of the same name, or neither has a schema. */
    boolean hasNameOf(KeyType other) {
        return schema.map(KeySchema::name).equals(other.schema.map(KeySchema::name));
    }

    boolean resembles(KeyType other) {
        return schema.flatMap(own -> other.schema.map(own::resembles)).orElse(hasNameOf(other));
    }
}
