package io.streamwright.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A user's serde, called as a store or internal topic calls it.
 *
 * <p>A serializer may keep state and register schemas, so only one that {@link #isPure} may be called in order to look.
 *
 * @param hasHeaders whether the deserializer gets headers
 * @param keepsHeaders whether the serializer gets them too
 */
public record StoredSerde<T>(Serde<T> serde, String topic, boolean hasHeaders, boolean keepsHeaders) {
    private static final Pattern OF_KAFKA =
            Pattern.compile("org\\.apache\\.kafka\\.common\\.serialization\\.(?!List)(\\w+?)(S|Des)erializer");

    private static final String NON_ASCII = "é€";

    public StoredSerde(Serde<T> serde, String topic, boolean hasHeaders) {
        this(serde, topic, hasHeaders, hasHeaders);
    }

    /** Returns the name of Kafka's serde, such as {@code Long}; empty for any other. */
    public static String typeOf(Serde<?> serde) {
        Matcher name = OF_KAFKA.matcher(nameOf(serde.serializer() == null ? serde.deserializer() : serde.serializer()));
        return name.matches() ? name.group(1) : "";
    }

    /** Names a lambda after the class that contains it. */
    public static String nameOf(@Nullable Object side) {
        return side == null
                ? ""
                : (side.getClass().isHidden() ? side.getClass().getNestHost() : side.getClass()).getName();
    }

    /** Tells apart the encodings of Kafka's serializer of strings. Empty for UTF-8, and for any other serializer. */
    public static String encodingOf(@Nullable Serializer<?> serializer) {
        if (serializer instanceof StringSerializer text && text.getClass() == StringSerializer.class) {
            byte[] bytes = text.serialize("", NON_ASCII);
            if (!Arrays.equals(bytes, NON_ASCII.getBytes(UTF_8))) {
                return HexFormat.of().formatHex(bytes);
            }
        }
        return "";
    }

    public boolean isPure() {
        String name = nameOf(serde.serializer());
        // By name, because Jackson may be missing.
        return name.equals("io.streamwright.json.JsonSerde")
                || OF_KAFKA.matcher(name).matches();
    }

    public @Nullable T read(byte[] bytes, Header[] headers) {
        Deserializer<T> reader = serde.deserializer();
        if (reader == null) {
            throw new UnsupportedOperationException("the serde has no deserializer");
        }
        return hasHeaders
                ? reader.deserialize(topic, new RecordHeaders(headers), bytes.clone())
                : reader.deserialize(topic, bytes.clone());
    }

    public byte @Nullable [] write(T data, Headers headers) {
        return keepsHeaders
                ? serde.serializer().serialize(topic, headers, data)
                : serde.serializer().serialize(topic, data);
    }

    /** Returns whether stored bytes may have the id of a schema, before them or in a header. */
    public boolean mayNeedServer(byte[] bytes, Header[] headers) {
        return !isPure() && (RegistryPrefix.lengthIn(bytes) > 0 || (hasHeaders && headers.length > 0));
    }
}
