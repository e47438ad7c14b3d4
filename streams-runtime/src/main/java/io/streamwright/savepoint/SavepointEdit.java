package io.streamwright.savepoint;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.log.LogRecord;
import io.streamwright.runtime.deployment.RowKind;
import io.streamwright.runtime.deployment.StoreRecord;
import io.streamwright.savepoint.SavedTopic.Role;
import io.streamwright.task.input.CommittedTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A changed copy of a savepoint. It appears in its directory with {@link #commit}; closing it before is a dry run.
 *
 * <p>Each call rewrites the whole store, so put many rows with {@link #putAll}. A change emits no record: operators downstream
 * keep what they have derived. After an exception, the edit can only be closed.
 *
 * <p>Confined to one thread.
 */
public final class SavepointEdit implements AutoCloseable {
    private static final Pattern TOPIC_NAME = Pattern.compile("[\\w.-]{1,249}");

    private final DraftDirectory draft;
    private Manifest manifest;
    private boolean isUsable = true;

    SavepointEdit(Path source, Manifest manifest, Path target) {
        this.manifest = manifest;
        this.draft = new DraftDirectory(target);
        try {
            draft.copyAll(source, manifest.files());
        } catch (SavepointException e) {
            draft.close();
            throw e;
        }
    }

    /**
     * Adds an empty key-value store, for an operator that the next deployment brings.
     *
     * @param partitions as many as that operator's input has
     */
    public void addStore(String name, int partitions) {
        String changelog = manifest.applicationId() + "-" + name + "-changelog";
        manifest = step(() -> {
            if (manifest.deployment().containsKey(name)
                    || manifest.topics().stream().anyMatch(topic -> topic.name().equals(changelog))) {
                throw new SavepointException("the application already has a store " + name);
            }
            if (partitions < 1 || !TOPIC_NAME.matcher(changelog).matches()) {
                throw new SavepointException(
                        "a store needs at least one partition, and a name of letters, digits, '.', '_' and '-'");
            }
            List<SavedTopic.Partition> empty = Stream.generate(
                            () -> SavedTopic.Partition.of(draft.newFile().finish()))
                    .limit(partitions)
                    .toList();
            return manifest.with(name, StoreRecord.ofNewStore(changelog))
                    .with(new SavedTopic(
                            changelog,
                            Role.CHANGELOG,
                            Uuid.ZERO_UUID,
                            new InternalTopicSettings(Map.of()).compacted(),
                            empty));
        });
    }

    /** Adds or replaces one row, as {@link #putAll} does. */
    public <K, V> void put(SavedStore<K, V> store, K key, V value) {
        putAll(store, rows -> rows.accept(key, value));
    }

    /**
     * Adds or replaces rows of a key-value store, and returns their number. They get the newest timestamp of their partition, or
     * the time that the input had reached.
     *
     * @param source passes each key and value to its argument, as {@code map::forEach} does
     * @throws SavepointException if it is another kind of store, or its rows are not where the default partitioner puts their keys
     */
    public <K, V> long putAll(SavedStore<K, V> store, Consumer<BiConsumer<K, V>> source) {
        return step(() -> {
            StoreImage image = image(store.name());
            image.requireUserValues();
            if (image.kind() != RowKind.TABLE) {
                throw new SavepointException("store " + store.name() + " is a "
                        + image.description().shape() + ". Its rows can be transformed or deleted, but not put");
            }
            List<RecordFile.Writer> files = Stream.generate(draft::newFile)
                    .limit(image.topic().partitions().size())
                    .toList();
            long[] timestamps = IntStream.range(0, files.size())
                    .mapToLong(partition -> copyRows(image, partition, files.get(partition)))
                    .toArray();
            Serializer<V> values = store.valueSerde().serializer();
            var count = new AtomicLong();
            source.accept((key, value) -> {
                byte[] keyBytes = image.serializeKey(store, key);
                int partition = image.partitionOf(new LogRecord(0, 0, keyBytes, null, LogRecord.NO_HEADERS));
                files.get(partition)
                        .add(new LogRecord(
                                -1,
                                timestamps[partition],
                                keyBytes,
                                values.serialize(image.topic().name(), requireNonNull(value, "value cannot be null")),
                                LogRecord.NO_HEADERS));
                count.incrementAndGet();
            });
            replace(
                    image.topic(),
                    files.stream()
                            .map(file -> Compaction.of(file.finish(), draft))
                            .toList());
            return count.get();
        });
    }

    /** Returns the timestamp for new rows. A later one would advance the store's time, and could make rows expire. */
    private long copyRows(StoreImage image, int partition, RecordFile.Writer target) {
        var newestMs = new AtomicLong(-1);
        image.topic().partitions().get(partition).file().forEach(draft.path(), record -> {
            if (image.partitionOf(record) != partition) {
                throw new SavepointException(
                        "store " + image.name()
                                + " is not partitioned by the hash of its keys, so the partition of a new row is unknown. Change existing rows with transform");
            }
            newestMs.accumulateAndGet(record.timestamp(), Math::max);
            target.add(record);
        });
        return newestMs.get() >= 0
                ? newestMs.get()
                : manifest.topics(Role.INPUT).stream()
                        .flatMap(input -> input.partitions().stream())
                        .mapToLong(
                                input -> CommittedTime.decode(input.committed().metadata())
                                        .partitionTime())
                        .filter(timeMs -> timeMs >= 0)
                        .min()
                        .orElse(0);
    }

    /**
     * Replaces each value of a store, and returns how many rows changed. Keys, timestamps and headers stay.
     *
     * @param change returns the new value, or null to delete the row
     */
    public <K, V, R> long transform(
            SavedStore<K, V> store, Serde<R> newValueSerde, Function<SavedRow<K, V>, @Nullable R> change) {
        return step(() -> {
            StoreImage image = image(store.name());
            image.requireUserValues();
            Serializer<R> values = newValueSerde.serializer();
            if (values.getClass() != store.valueSerde().serializer().getClass()) {
                manifest = manifest.with(store.name(), image.description().withConvertedValues());
            }
            return rewrite(image.topic(), (partition, record) -> {
                if (record.value() == null || image.kind().keyOf(record) == null) {
                    return Optional.of(record);
                }
                R changed = change.apply(image.read(store, partition, record));
                byte[] value =
                        changed == null ? null : values.serialize(image.topic().name(), changed);
                // Without its deletion, the version before it would become valid again.
                return Optional.of(new LogRecord(
                                record.offset(), record.timestamp(), record.key(), value, record.headers()))
                        .filter(any -> value != null || image.kind() == RowKind.VERSIONS);
            });
        });
    }

    /** Deletes a key from a store of any kind, with all its windows, versions or timers. Returns the number of records. */
    public <K> long delete(SavedStore<K, ?> store, K key) {
        return step(() -> {
            StoreImage image = image(store.name());
            return delete(image, image.serializeKey(store, key));
        });
    }

    private long delete(StoreImage image, byte[] key) {
        return rewrite(image.topic(), (partition, record) -> {
            if (image.kind().hidesKey(record)) {
                throw new SavepointException(
                        "store " + image.name()
                                + " has large records that wait for a call, whose keys cannot be told. Let the calls end, and create another savepoint");
            }
            return Optional.of(record)
                    .filter(any -> !Arrays.equals(image.kind().keyOf(record), key)
                            && !Arrays.equals(image.recordKeyOf(record), key));
        });
    }

    /**
     * Deletes a key from every store, and its unread records from the internal topics. Values and other keys that contain it stay.
     *
     * @return the number of records, for each store or topic that had any
     */
    public <K> Map<String, Long> erase(K key, Serializer<K> serializer) {
        return step(() -> {
            Map<String, String> storeByTopic = new HashMap<>();
            manifest.changelogs().forEach((name, topic) -> storeByTopic.put(topic.name(), name));
            Map<String, Long> counts = new TreeMap<>();
            for (SavedTopic topic : manifest.topics(Role.CHANGELOG, Role.REPARTITION)) {
                byte[] bytes = requireNonNull(serializer.serialize(topic.name(), key), "key cannot be null");
                String store = storeByTopic.get(topic.name());
                if (store != null) {
                    counts.put(store, delete(image(store), bytes));
                } else if (topic.role() == Role.CHANGELOG
                        && manifest.deployment().isEmpty()) {
                    throw new SavepointException(
                            "the kinds of the stores are not recorded. Run the application with this library once, and create another savepoint");
                } else {
                    counts.put(
                            topic.name(),
                            rewrite(
                                    topic,
                                    (partition, record) ->
                                            Optional.of(record).filter(any -> !Arrays.equals(record.key(), bytes))));
                }
            }
            return ImmutableMap.copyOf(Maps.filterValues(counts, count -> count > 0));
        });
    }

    /** Makes the copy a savepoint. */
    public Savepoint commit() {
        Path directory = step(() -> draft.commit(manifest));
        isUsable = false;
        return new Savepoint(directory, manifest);
    }

    private <T> T step(Supplier<T> change) {
        checkState(isUsable, "the edit has failed, or was committed or closed");
        isUsable = false;
        T result = change.get();
        isUsable = true;
        return result;
    }

    private StoreImage image(String name) {
        return StoreImage.of(draft.path(), manifest, name);
    }

    /** Returns how many records were removed or got another value. */
    private long rewrite(SavedTopic topic, BiFunction<Integer, LogRecord, Optional<LogRecord>> change) {
        var count = new AtomicLong();
        List<RecordFile> files = new ArrayList<>();
        for (RecordFile old : topic.files()) {
            RecordFile.Writer file = draft.newFile();
            old.forEach(draft.path(), record -> {
                Optional<LogRecord> changed = change.apply(files.size(), record);
                changed.ifPresent(file::add);
                if (changed.isEmpty() || !Arrays.equals(changed.get().value(), record.value())) {
                    count.incrementAndGet();
                }
            });
            files.add(file.finish());
        }
        replace(topic, files);
        return count.get();
    }

    private void replace(SavedTopic topic, List<RecordFile> files) {
        topic.files().forEach(draft::delete);
        manifest = manifest.with(topic.withFiles(files));
    }

    /** Discards the copy, unless it was committed. */
    @Override
    public void close() {
        isUsable = false;
        draft.close();
    }
}
