package io.streamwright.cli;

import static io.streamwright.rows.SchemaObjects.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.streamwright.cli.launch.Explanation;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.SchemaObjects;
import java.io.IOException;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Removes fields from values before they are compared.
 *
 * @param fields names, which count at any depth, and JSON pointers
 * @param serde reads the values that are not JSON
 */
record IgnoredFields(Set<String> fields, Optional<Serde<Object>> serde) {
    /** Keeps all digits of numbers, and all fields of objects. */
    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .setNodeFactory(new JsonNodeFactory(true))
            .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .registerModule(new SimpleModule()
                    .addSerializer(TemporalAccessor.class, ToStringSerializer.instance)
                    .addSerializer(TemporalAmount.class, ToStringSerializer.instance));

    /** Returns the other fields as JSON, in the order of their names. A value without fields is returned as it is. */
    byte[] remainderOf(String topic, LogRecord record) {
        byte[] value = requireNonNull(record.value());
        return parse(value)
                .or(() -> serde.flatMap(given -> deserialize(given, topic, record)))
                .map(tree -> strip(tree, JsonPointer.empty()).toString().getBytes(UTF_8))
                .orElse(value);
    }

    private static Optional<JsonNode> parse(byte[] value) {
        try {
            return Optional.of(JSON.readTree(value)).filter(JsonNode::isContainerNode);
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    private static Optional<JsonNode> deserialize(Serde<Object> serde, String topic, LogRecord record) {
        try {
            Object value = serde.deserializer().deserialize(topic, new RecordHeaders(record.headers()), record.value());
            if (value instanceof CharSequence || (value != null && SchemaObjects.isAvro(value))) {
                return parse(value.toString().getBytes(UTF_8));
            }
            return value == null ? Optional.empty() : parse(JSON.writeValueAsBytes(withoutProtobuf(value)));
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            throw new UsageException("cannot read the fields at offset " + record.offset() + " of " + topic
                    + " or its copy: " + Explanation.of(e) + ". Select the outputs that suit the serde with --topic");
        }
    }

    /** Replaces Protobuf's messages by maps, and its bytes and constants by plain values. */
    private static Object withoutProtobuf(Object value) throws ReflectiveOperationException {
        if (SchemaObjects.isProtobuf(value)) {
            Map<Object, Object> byName = new HashMap<>();
            for (Map.Entry<?, ?> field : ((Map<?, ?>) call(value, "getAllFields")).entrySet()) {
                byName.put(call(field.getKey(), "getName"), withoutProtobuf(field.getValue()));
            }
            byName.put("(unknown)", call(value, "getUnknownFields").toString());
            return byName;
        }
        if (value instanceof Iterable<?> repeated && !(value instanceof JsonNode)) {
            List<@Nullable Object> elements = new ArrayList<>();
            for (Object element : repeated) {
                elements.add(element == null ? null : withoutProtobuf(element));
            }
            return elements;
        }
        return value.getClass().getName().startsWith("com.google.protobuf.") ? value.toString() : value;
    }

    private JsonNode strip(JsonNode node, JsonPointer path) {
        if (node.isArray()) {
            return JSON.createArrayNode()
                    .addAll(IntStream.range(0, node.size())
                            .mapToObj(index -> strip(node.get(index), path.appendIndex(index)))
                            .toList());
        }
        Map<String, JsonNode> kept = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            JsonPointer pointer = path.appendProperty(field.getKey());
            if (!fields.contains(field.getKey()) && !fields.contains(pointer.toString())) {
                kept.put(field.getKey(), strip(field.getValue(), pointer));
            }
        }
        return node.isObject() ? JSON.createObjectNode().setAll(kept) : node;
    }
}
