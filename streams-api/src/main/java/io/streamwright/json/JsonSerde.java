package io.streamwright.json;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.google.common.primitives.Primitives;
import java.io.IOException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Serializes one type as UTF-8 JSON with Jackson 2. Null stays null, so tombstones are preserved. Thread-safe.
 *
 * <p>The default mapper ignores unknown properties, rejects trailing content, and registers the Jackson modules on the
 * class path. With {@code jackson-datatype-jsr310} it writes dates in ISO-8601.
 *
 * <p>Keys are compared as bytes, so a key type should contain no unordered map or set. For {@code default.value.serde},
 * write a subclass whose constructor passes the type.
 *
 * @param <T> the serialized type
 */
public class JsonSerde<T> implements Serde<T> {
    private static final ObjectMapper DEFAULT_MAPPER = new ObjectMapper()
            .registerModules(ObjectMapper.findModules(JsonSerde.class.getClassLoader()))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID);

    private final Class<?> rawType;
    private final ObjectReader reader;
    private final ObjectWriter writer;

    /** Creates a serde for a class, such as a record. */
    public JsonSerde(Class<T> type) {
        this(type, DEFAULT_MAPPER);
    }

    /** Creates a serde for a generic type, such as {@code new TypeReference<List<Order>>() {}}. */
    public JsonSerde(TypeReference<T> type) {
        this(type, DEFAULT_MAPPER);
    }

    /** Creates a serde for a class, with a fully configured mapper. */
    public JsonSerde(Class<T> type, ObjectMapper mapper) {
        this(mapper.constructType(type), mapper);
    }

    /** Creates a serde for a generic type, with a fully configured mapper. */
    public JsonSerde(TypeReference<T> type, ObjectMapper mapper) {
        this(mapper.constructType(type.getType()), mapper);
    }

    private JsonSerde(JavaType type, ObjectMapper mapper) {
        this.rawType = Primitives.wrap(type.getRawClass());
        this.reader = mapper.readerFor(type);
        // Elements need the declared type for their type ids. Elsewhere it would hide the properties of a subtype.
        this.writer = type.hasGenericTypes() && type.isContainerType() ? mapper.writerFor(type) : mapper.writer();
    }

    @Override
    public Serializer<T> serializer() {
        return this::serialize;
    }

    @Override
    public Deserializer<T> deserializer() {
        return this::deserialize;
    }

    private byte @Nullable [] serialize(String topic, @Nullable T value) {
        try {
            // The engine reports a ClassCastException as a wrong serde, which no handler may skip.
            return value == null ? null : writer.writeValueAsBytes(rawType.cast(value));
        } catch (IOException e) {
            throw failure("serialize", topic, e);
        }
    }

    private @Nullable T deserialize(String topic, byte @Nullable [] json) {
        try {
            return json == null ? null : reader.readValue(json);
        } catch (IOException e) {
            throw failure("deserialize", topic, e);
        }
    }

    private SerializationException failure(String verb, String topic, IOException cause) {
        return new SerializationException(
                "cannot " + verb + " " + rawType.getName() + " as JSON for topic " + topic + ": " + cause.getMessage(),
                cause);
    }
}
