package io.streamwright.cli;

import static io.streamwright.rows.SchemaObjects.call;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Throwables;
import io.streamwright.cli.launch.Explanation;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.rows.SchemaObjects;
import java.io.IOException;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Converts a user's objects to and from text: Avro's JSON encoding, Protobuf's text format, and otherwise {@code toString} and JSON.
 */
final class ObjectText {
    private static final String TEXT_FORMAT = "com.google.protobuf.TextFormat";

    private ObjectText() {}

    static String of(@Nullable Object value) {
        try {
            if (value != null && SchemaObjects.isAvro(value)) {
                return new String(SchemaObjects.encode(value, true), UTF_8);
            }
            if (value != null && SchemaObjects.isProtobuf(value)) {
                return call(Class.forName(TEXT_FORMAT), "shortDebugString", value)
                        .toString();
            }
            return String.valueOf(value instanceof byte[] bytes ? Bytes.wrap(bytes) : value);
        } catch (ReflectiveOperationException e) {
            return String.valueOf(value); // such as a logical type that only the serde can convert
        }
    }

    /** Returns an object with the class and schema of an example. */
    static Object parse(String text, Object example) {
        try {
            if (SchemaObjects.isAvro(example)) {
                return SchemaObjects.decode(text, example);
            }
            if (SchemaObjects.isProtobuf(example)) {
                Object builder = call(example, "newBuilderForType");
                call(Class.forName(TEXT_FORMAT), "merge", text, builder);
                return call(builder, "build");
            }
            return example instanceof CharSequence
                    ? text
                    : new ObjectMapper().findAndRegisterModules().readValue(text, example.getClass());
        } catch (ReflectiveOperationException | IOException e) {
            throw new UsageException("'" + text + "' is not of the stored type, as " + of(example) + " is: "
                    + Explanation.brief(Throwables.getRootCause(e)));
        }
    }
}
