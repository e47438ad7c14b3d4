package io.streamwright.rows;

import com.google.common.reflect.TypeToken;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reaches Avro and Protobuf by reflection, since they come with the user's serdes. */
public final class SchemaObjects {
    private static final String AVRO = "org.apache.avro.";

    private SchemaObjects() {}

    public static boolean isAvro(Object value) {
        return typeOf(value, AVRO + "generic.GenericContainer").isPresent();
    }

    public static boolean isProtobuf(Object value) {
        return typeOf(value, "com.google.protobuf.Message").isPresent();
    }

    private static Optional<Class<?>> typeOf(Object value, String name) {
        return publicTypes(value.getClass())
                .filter(type -> type.getName().equals(name))
                .findAny();
    }

    private static Stream<Class<?>> publicTypes(Class<?> type) {
        return TypeToken.of(type).getTypes().rawTypes().stream()
                .<Class<?>>map(known -> known)
                .filter(known -> Modifier.isPublic(known.getModifiers()));
    }

    /** Returns an Avro record in its JSON or its binary encoding. */
    public static byte[] encode(Object record, boolean asJson) throws ReflectiveOperationException {
        var out = new ByteArrayOutputStream();
        Object schema = call(record, "getSchema");
        Object factory = avro(record, "io.EncoderFactory");
        Object encoder =
                asJson ? call(factory, "jsonEncoder", schema, out) : call(factory, "directBinaryEncoder", out, null);
        call(call(modelOf(record), "createDatumWriter", schema), "write", record, encoder);
        call(encoder, "flush");
        return out.toByteArray();
    }

    /** Reads Avro's JSON encoding as a record with the class and schema of an example. */
    public static Object decode(String json, Object example) throws ReflectiveOperationException {
        Object schema = call(example, "getSchema");
        Object decoder = call(avro(example, "io.DecoderFactory"), "jsonDecoder", schema, json);
        return call(call(modelOf(example), "createDatumReader", schema), "read", null, decoder);
    }

    private static Object modelOf(Object record) throws ReflectiveOperationException {
        return typeOf(record, AVRO + "specific.SpecificRecordBase").isPresent()
                ? call(record, "getSpecificData")
                : avro(record, "generic.GenericData");
    }

    /** Returns the default instance of one of Avro's classes. */
    private static Object avro(Object record, String name) throws ReflectiveOperationException {
        return call(Class.forName(AVRO + name, true, record.getClass().getClassLoader()), "get");
    }

    /** Calls a public method of an object, or a static one of a class. */
    public static Object call(Object target, String name, @Nullable Object... arguments)
            throws ReflectiveOperationException {
        return publicTypes(target instanceof Class<?> type ? type : target.getClass())
                .flatMap(type -> Arrays.stream(type.getMethods()))
                .filter(method -> method.getName().equals(name) && accepts(method, arguments))
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(name))
                .invoke(target, arguments);
    }

    private static boolean accepts(Method method, @Nullable Object[] arguments) {
        Class<?>[] types = method.getParameterTypes();
        return types.length == arguments.length
                && IntStream.range(0, types.length)
                        .allMatch(index -> arguments[index] == null || types[index].isInstance(arguments[index]));
    }
}
