package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import io.streamwright.log.KeyPartitioner;
import io.streamwright.log.LogRecord;
import io.streamwright.runtime.deployment.RecordedKinds;
import io.streamwright.runtime.deployment.RowKind;
import io.streamwright.runtime.deployment.StoreRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Interprets the saved changelog of one store. */
record StoreImage(Path directory, String name, StoreRecord description, SavedTopic topic, RowKind kind) {
    private static final int ROWS_TO_TELL_THE_KIND = 100;

    static StoreImage of(Path directory, Manifest manifest, String name) {
        SavedTopic topic = manifest.changelogs().get(name);
        if (topic == null) {
            throw new SavepointException("the savepoint has no store " + name + "; its stores are "
                    + manifest.changelogs().keySet());
        }
        List<LogRecord> first = new ArrayList<>();
        topic.files()
                .forEach(file -> file.forFirst(ROWS_TO_TELL_THE_KIND - (long) first.size(), directory, first::add));
        first.removeIf(row -> row.key() == null || row.value() == null);
        StoreRecord description = requireNonNull(manifest.deployment().get(name));
        return new StoreImage(directory, name, description, topic, RecordedKinds.of(name, description, first));
    }

    void requireUserValues() {
        if (!kind.hasUserValues()) {
            throw new SavepointException(
                    "store " + name
                            + " holds an operator's pending work in a format of its own. Its keys can be deleted, but its values cannot be read or changed");
        }
    }

    <K, V> void forEach(SavedStore<K, V> store, Predicate<byte[]> isWanted, Consumer<SavedRow<K, V>> visitor) {
        requireUserValues();
        List<RecordFile> files = topic.files();
        IntStream.range(0, files.size())
                .forEach(partition -> files.get(partition).forEach(directory, record -> {
                    byte[] key = kind.keyOf(record);
                    if (key != null && (record.value() != null || kind == RowKind.VERSIONS) && isWanted.test(key)) {
                        visitor.accept(read(store, partition, record));
                    }
                }));
    }

    <K, V> SavedRow<K, V> read(SavedStore<K, V> store, int partition, LogRecord record) {
        byte[] key = requireNonNull(kind.keyOf(record));
        byte[] value = record.value();
        ByteBuffer window = ByteBuffer.wrap(requireNonNull(record.key())).position(key.length);
        Optional<Instant> end =
                kind == RowKind.SESSIONS ? Optional.of(Instant.ofEpochMilli(window.getLong())) : Optional.empty();
        Optional<Instant> start =
                window.hasRemaining() ? Optional.of(Instant.ofEpochMilli(window.getLong())) : Optional.empty();
        try {
            Headers headers = new RecordHeaders(record.headers());
            return new SavedRow<>(
                    partition,
                    store.keySerde().deserializer().deserialize(topic.name(), headers, key),
                    value == null ? null : store.valueSerde().deserializer().deserialize(topic.name(), headers, value),
                    record.timestamp(),
                    start,
                    end);
        } catch (RuntimeException e) {
            throw new SavepointException(
                    "cannot read the row of key " + Bytes.wrap(key) + " in store " + name + " (" + e.getMessage()
                            + "). Use the serdes that wrote it",
                    e);
        }
    }

    <K> byte[] serializeKey(SavedStore<K, ?> store, K key) {
        return requireNonNull(
                store.keySerde().serializer().serialize(topic.name(), requireNonNull(key, "key cannot be null")),
                "the key serializer returned null");
    }

    /** Returns the key of the records that made a row, also in a table of windowed keys; null if it has none. */
    byte @Nullable [] recordKeyOf(LogRecord record) {
        byte[] key = kind.keyOf(record);
        int windowBytes = description.serdes().windowBytes();
        return key == null || windowBytes == 0 || key.length < windowBytes
                ? key
                : Arrays.copyOf(key, key.length - windowBytes);
    }

    /** Returns where the default partitioner puts a row. */
    int partitionOf(LogRecord record) {
        return KeyPartitioner.partition(
                requireNonNull(recordKeyOf(record)), topic.partitions().size());
    }
}
