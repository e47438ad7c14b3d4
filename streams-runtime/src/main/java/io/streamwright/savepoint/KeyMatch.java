package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.ObjectFields;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.rows.StoredSerde;
import io.streamwright.topology.WindowSuffix;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;

/** Finds the rows of a key. A serializer may register the key's schema under each topic, so stored keys are deserialized where possible. */
interface KeyMatch {
    boolean matches(StoreImage image, LogRecord row);

    /** For one store. A key that may have a schema's id is compared as an object, and any other as bytes. */
    static <K> KeyMatch of(K key, Serde<K> serde) {
        KeyMatch byBytes = serializing(key, serde.serializer());
        Optional<String> content = ObjectFields.of(key).content();
        return (image, row) -> {
            StoredSerde<K> keys = image.keys(serde, row);
            Header[] headers = image.format().keyHeadersOf(row);
            byte[] stored = WindowSuffix.readBy(serde.deserializer()) > 0
                    ? image.format().keyOf(row)
                    : image.recordKeyOf(row);
            if (stored == null || !keys.mayNeedServer(stored, headers) || image.hasPlainKey(row)) {
                return byBytes.matches(image, row);
            }
            return image.reading(row, () -> {
                K read = keys.read(stored, headers);
                return read == null
                        ? byBytes.matches(image, row)
                        : key.equals(read)
                                || (content.isPresent()
                                        && content.equals(ObjectFields.of(read).content()));
            });
        };
    }

    /** For all stores. Once the key has turned out to have an id, it is serialized only for topics that have it behind some id. */
    static <K> KeyMatch serializing(K key, Serializer<K> serializer) {
        requireNonNull(key, "key cannot be null");
        Serde<K> serde = new Serdes.WrapperSerde<>(serializer, null);
        Map<String, byte[]> byTopic = new LinkedHashMap<>();
        return (image, row) -> {
            StoredSerde<K> keys = image.keys(serde, row);
            return Stream.of(image.format().keyOf(row), image.recordKeyOf(row))
                    .filter(Objects::nonNull)
                    .anyMatch(stored -> {
                        byte[] first = Iterables.getFirst(byTopic.values(), Bytes.EMPTY);
                        boolean mayMatch = RegistryPrefix.lengthIn(first) == 0
                                || Arrays.equals(RegistryPrefix.bodyOf(first), RegistryPrefix.bodyOf(stored));
                        return mayMatch
                                && Arrays.equals(
                                        stored,
                                        byTopic.computeIfAbsent(
                                                keys.topic(),
                                                _ -> requireNonNull(
                                                        keys.write(key, new RecordHeaders()),
                                                        "the key serializer returned null")));
                    });
        };
    }
}
