package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.streamwright.topology.RowKind;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The part of a {@link StateDescription} that describes the store's serdes.
 *
 * @param types the names of Kafka's serdes, such as {@code Long}, by {@link #keyField} and {@link #valueField}. Other serdes are left out
 * @param encodings a mark of each encoding of strings other than UTF-8, by the same fields
 * @param keySerializer the class of a store's key serializer; empty if unknown
 * @param windowBytes the length of the window that the key serializer appends to a record's key, by its field
 * @param hasHeaders whether it is a store with headers, which its serdes get
 * @param accepted the ids of the serde check's findings with which the application has run; empty if it has never run
 *     with that check
 */
public record RecordedSerdes(
        Map<String, String> types,
        Map<String, String> encodings,
        String keySerializer,
        Map<String, Integer> windowBytes,
        boolean hasHeaders,
        Optional<Set<String>> accepted) {
    public static final RecordedSerdes UNKNOWN =
            new RecordedSerdes(Map.of(), Map.of(), "", Map.of(), false, Optional.empty());

    public RecordedSerdes {
        types = ImmutableSortedMap.copyOf(Maps.filterValues(types, type -> !type.isEmpty()));
        encodings = ImmutableSortedMap.copyOf(Maps.filterValues(encodings, mark -> !mark.isEmpty()));
        windowBytes = ImmutableSortedMap.copyOf(Maps.filterValues(windowBytes, bytes -> bytes > 0));
    }

    /** For calls and timers, {@code key.type} stands for the store's own keys, and not for those that they hold. */
    public static String keyField(RowKind kind, String part) {
        return field("key", kind == RowKind.CALLS || kind.hasTimers() ? "held" : part);
    }

    public static String valueField(String part) {
        return field("value", part);
    }

    private static String field(String side, String part) {
        return side + (part.isEmpty() ? "" : "." + part) + ".type";
    }

    /** Returns the name of Kafka's serde; empty for any other. */
    public String type(String field) {
        return types.getOrDefault(field, "");
    }

    /** Only the parts of a topic that sinks share have keys of their own. */
    public int windowBytes(String part) {
        return windowBytes.getOrDefault(windowField(part), 0);
    }

    public static String windowField(String part) {
        return "key" + (part.isEmpty() ? "" : "." + part) + ".window.bytes";
    }

    RecordedSerdes withoutTypes(Predicate<String> fields) {
        return new RecordedSerdes(
                Maps.filterKeys(types, field -> !fields.test(field)),
                Maps.filterKeys(encodings, field -> !fields.test(field)),
                fields.test(keyField(RowKind.TABLE, "")) ? "" : keySerializer,
                windowBytes,
                hasHeaders,
                accepted);
    }
}
