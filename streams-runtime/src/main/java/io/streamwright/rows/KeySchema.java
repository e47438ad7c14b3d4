package io.streamwright.rows;

import static io.streamwright.rows.SchemaObjects.call;

import com.google.common.primitives.Bytes;
import io.streamwright.kstream.Windowed;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The schema of a key that is an Avro record or a Protobuf message. */
public record KeySchema(String name, Set<String> fields) {

    public KeySchema {
        fields = Set.copyOf(fields);
    }

    /** Returns empty for any other key. A window around it is ignored. */
    public static Optional<KeySchema> of(Object windowedOrNot) {
        Object key = withoutWindow(windowedOrNot);
        return ObjectFields.hasSchema(key)
                ? read(key, "getSchema", "name").or(() -> read(key, "getDescriptorForType", "getName"))
                : Optional.empty();
    }

    /** Like {@link #of}, but also empty unless the serialized key begins with the id of that schema. */
    public static Optional<KeySchema> withId(Object key, byte[] bytes) {
        int length = RegistryPrefix.lengthIn(bytes);
        return length == 0 || bytes[1] != 0
                ? Optional.empty()
                : of(key).filter(_ -> !beginsWithin(length, bytes, asAvro(key)));
    }

    private static boolean beginsWithin(int prefixLength, byte[] bytes, byte[] end) {
        int start = bytes.length - end.length;
        return start >= 0 && start < prefixLength && Arrays.equals(bytes, start, bytes.length, end, 0, end.length);
    }

    static Object withoutWindow(Object key) {
        return key instanceof Windowed<?> windowed && windowed.key() != null ? windowed.key() : key;
    }

    private static Optional<KeySchema> read(Object key, String schemaGetter, String nameGetter) {
        try {
            Object schema = call(key, schemaGetter);
            Set<String> fields = new HashSet<>();
            for (Object field : (List<?>) call(schema, "getFields")) {
                fields.add(String.valueOf(call(field, nameGetter)));
            }
            return Optional.of(new KeySchema(String.valueOf(call(schema, "getFullName")), fields));
        } catch (ReflectiveOperationException notARecord) {
            return Optional.empty();
        }
    }

    /** Returns a key in Avro's own encoding, which can begin with zeros as an id does; empty if it has none. */
    private static byte[] asAvro(Object key) {
        try {
            return SchemaObjects.encode(key, false);
        } catch (ReflectiveOperationException notPlainAvro) {
            return new byte[0];
        }
    }

    /** Returns whether the bytes behind a prefix hold a key in Avro's or Protobuf's own encoding, as a registry's serde writes it. */
    static boolean followsPrefix(Object windowedOrNot, byte[] bytes) {
        Object key = withoutWindow(windowedOrNot);
        try {
            byte[] own = SchemaObjects.isProtobuf(key)
                    ? (byte[]) call(key, "toByteArray")
                    : SchemaObjects.encode(key, false);
            return Bytes.indexOf(RegistryPrefix.bodyOf(bytes), own) >= 0;
        } catch (ReflectiveOperationException hasNoEncoding) {
            return false;
        }
    }

    /** Returns whether two schemas may be versions of one, also under another name. A store can have keys of several types. */
    public boolean resembles(KeySchema other) {
        return name.equals(other.name) || fields.equals(other.fields);
    }
}
