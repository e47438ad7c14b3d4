package io.streamwright.runtime.deployment;

import com.google.common.base.Splitter;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of a {@link StoreRecord} that describes the store's serdes.
 *
 * @param keyType the name of Kafka's serializer, such as {@code Long}; empty for any other
 * @param windowBytes the length of the window that the key serializer appends to a record's key
 * @param accepted the ids of the {@link SerdeCheck}'s findings with which the application has run; empty if it has never run
 *     with that check
 */
public record RecordedSerdes(String keyType, String valueType, int windowBytes, Optional<Set<String>> accepted) {
    static final RecordedSerdes UNKNOWN = new RecordedSerdes("", "", 0, Optional.empty());

    static RecordedSerdes parse(Map<String, String> fields) {
        return new RecordedSerdes(
                fields.getOrDefault("key.type", ""),
                fields.getOrDefault("value.type", ""),
                Integer.parseInt(fields.getOrDefault("key.window.bytes", "0")),
                Optional.ofNullable(fields.get("serdes.accepted"))
                        .map(ids ->
                                Set.copyOf(Splitter.on(',').omitEmptyStrings().splitToList(ids))));
    }

    String toLines() {
        return "key.type=" + keyType + "\nvalue.type=" + valueType + "\nkey.window.bytes=" + windowBytes
                + accepted.map(ids -> "\nserdes.accepted=" + String.join(",", new TreeSet<>(ids)))
                        .orElse("");
    }

    RecordedSerdes withoutValueType() {
        return new RecordedSerdes(keyType, "", windowBytes, accepted);
    }
}
