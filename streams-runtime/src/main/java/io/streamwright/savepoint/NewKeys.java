package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import io.streamwright.control.Partitioning;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.rows.KeySchema;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.rows.StoredSerde;
import io.streamwright.rows.WrittenKey;
import io.streamwright.rows.WrittenKey.Evidence;
import io.streamwright.savepoint.KeySample.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the keys that an edit puts into a store the bytes and partitions that the application will look for. Confined to one thread. */
final class NewKeys<K> {
    private static final Logger LOG = LoggerFactory.getLogger(NewKeys.class);

    private final StoreImage image;
    private final StoredSerde<K> serde;
    private final UnaryOperator<byte[]> recordKey;
    private final KeySample sample;
    private final boolean isPlacementKnown;

    /** Present if the application places the rows itself. Unlike {@code to()}, a repartition hashes a key with its window. */
    private final Optional<Partitioning> ownPartitioning;

    private final Set<Bytes> checkedIds = new HashSet<>();
    private boolean isFirst = true;

    /** Takes the function of {@link SavepointEdit#byKey}, if the user has given one. */
    NewKeys(StoreImage image, Serde<K> keySerde, Optional<UnaryOperator<byte[]>> recordKey) {
        this.image = image;
        this.serde = image.keys(keySerde, rowOf(Bytes.EMPTY));
        this.recordKey = recordKey.orElse(key -> key);
        this.ownPartitioning = image.description()
                .partitioning()
                .filter(rows -> rows.owner() == Partitioning.Owner.KEY && !image.mayHaveKeysOfProducers());
        this.sample = new KeySample(image);
        this.isPlacementKnown = partitions() == 1 || recordKey.isPresent();
    }

    byte[] serialize(K key, Headers headers) {
        requireNonNull(key, "key cannot be null");
        if (isFirst && !serde.isPure()) {
            // A serializer may keep the id of its first topic, and processing writes the repartition before the store.
            image.manifest().topics(SavedTopic.Role.REPARTITION).stream()
                    .map(SavedTopic::name)
                    .filter(topic -> image.placingTopics().equals(Set.of(topic)))
                    .forEach(topic -> new StoredSerde<>(serde.serde(), topic, true).write(key, new RecordHeaders()));
        }
        isFirst = false;
        byte[] bytes = requireNonNull(serde.write(key, headers), "the key serializer returned null");
        if (checkedIds.size() < KeySample.MAX_KEYS && checkedIds.add(RegistryPrefix.of(bytes))) {
            var written = new WrittenKey(
                    key, bytes, serde.serde().serializer(), serde.topic(), serde.keepsHeaders(), () -> false);
            KeySchema.withId(key, bytes)
                    .ifPresent(schema -> requireStoredId(written, schema, RegistryPrefix.of(bytes)));
        }
        sample.addNew(requireNonNull(image.recordKeyOf(rowOf(bytes))), serde);
        return bytes;
    }

    private void requireStoredId(WrittenKey written, KeySchema schema, Bytes id) {
        Map<Bytes, LogRecord> oneOfEachId = new HashMap<>();
        image.forEachRow((row, _) -> {
            if (image.mayHaveSchemaId(row)) {
                oneOfEachId.putIfAbsent(RegistryPrefix.of(requireNonNull(row.key())), row);
            }
        });
        if (!oneOfEachId.containsKey(id)
                && oneOfEachId.values().stream()
                        .map(row -> image.reading(row, () -> serde.read(requireNonNull(row.key()), row.headers())))
                        .anyMatch(stored -> written.replacesIdOf(Optional.ofNullable(stored)) == Evidence.PROOF)) {
            throw new SavepointException(
                    "the keys of type " + schema.name() + " in store " + image.name()
                            + " have another schema id than the new one. Use the schema and the serde settings of the application, or rekey the store first");
        }
    }

    int partitionOf(byte[] key) {
        byte[] hashed = ownPartitioning
                .map(rows -> Partitioning.withoutWindow(key, rows.windowBytes()))
                .orElseGet(() -> requireNonNull(image.recordKeyOf(rowOf(key))));
        return KeyPartitioner.partition(recordKey.apply(hashed), partitions());
    }

    /** Checks, after the last key, that their partitions could be told. */
    void requireKnownPartitions() {
        if (isPlacementKnown
                || sample.compare(partitions(), (key, partition) -> partitionOf(key) == partition, Set::of)
                        == Verdict.SAME_BYTES) {
            return;
        }
        if (sample.mayHaveSchemaIds()) {
            throw new SavepointException(
                    "the keys of store " + image.name()
                            + " seem to have a schema id, which may differ in its input, so the partition of a new row is unknown."
                            + " If the input has the same bytes, use --by-key. Otherwise convert them with SavepointEdit.byKey from Java");
        }
        LOG.warn(
                "the new rows of store {} are in the right partitions only if the producers of its input write keys as the same bytes."
                        + " Confirm that or convert them with SavepointEdit.byKey",
                image.name());
    }

    private int partitions() {
        return image.topic().partitions().size();
    }

    private static LogRecord rowOf(byte[] key) {
        return new LogRecord(0, 0, key, null, LogRecord.NO_HEADERS);
    }
}
