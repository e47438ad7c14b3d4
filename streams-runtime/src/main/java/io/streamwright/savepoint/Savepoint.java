package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import io.streamwright.savepoint.SavedTopic.Role;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A directory with the state of a stopped application. {@link Savepoints} creates and restores it. Immutable. */
public final class Savepoint {
    final Manifest manifest;
    private final Path directory;

    Savepoint(Path directory, Manifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /**
     * Opens a savepoint, and checks all of its files.
     *
     * @throws SavepointException if a file is missing, damaged, of another savepoint or of a later format
     */
    public static Savepoint open(Path directory) {
        Manifest manifest = Manifest.read(directory);
        manifest.files().forEach(file -> file.verify(directory));
        return new Savepoint(directory, manifest);
    }

    /** Returns where its files are. */
    public Path directory() {
        return directory;
    }

    /** Returns the id of the application that was saved. */
    public String applicationId() {
        return manifest.applicationId();
    }

    /** Returns when the application was saved. An edit keeps that time. */
    public Instant createdAt() {
        return Instant.ofEpochMilli(manifest.createdMs());
    }

    /** Returns the names of the stores, in order. */
    public List<String> storeNames() {
        return List.copyOf(manifest.changelogs().keySet());
    }

    /** Returns the name of Kafka's serializer that wrote a store's keys, such as {@code Long}; empty for any other, or if it is not recorded. */
    public Optional<String> keyType(String store) {
        return recorded(store, true);
    }

    /** Like {@link #keyType}, for the values. */
    public Optional<String> valueType(String store) {
        return recorded(store, false);
    }

    private Optional<String> recorded(String store, boolean isKey) {
        return StoreImage.topicsIn(manifest)
                        .containsKey(Splitter.on('/').splitToList(store).getFirst())
                ? StoreImage.of(directory, manifest, store).type(isKey)
                : Optional.empty();
    }

    /** Returns a line of text for each store and topic, and for the state that the savepoint lacks. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        Map<String, SavedTopic> changelogs = manifest.changelogs();
        changelogs.forEach((name, topic) -> lines.add("store " + name + ": "
                + requireNonNull(manifest.descriptions().get(name)).shape() + ", " + sizeOf(topic)));
        Map<String, SavedTopic> edits = manifest.edits();
        edits.forEach((name, topic) -> lines.add("edits to forward from store " + name + ": " + sizeOf(topic)));
        manifest.topics(Role.CHANGELOG).stream()
                .filter(topic -> !changelogs.containsValue(topic) && !edits.containsValue(topic))
                .forEach(topic -> lines.add("changelog " + topic.name() + ": " + sizeOf(topic)));
        manifest.topics(Role.REPARTITION)
                .forEach(topic -> lines.add("unread in " + topic.name() + ": " + sizeOf(topic)));
        manifest.topics(Role.INPUT)
                .forEach(topic -> lines.add("input " + topic.name() + ": offsets "
                        + Lists.transform(
                                topic.partitions(),
                                partition -> partition.committed().offset()) + ", lag "
                        + topic.partitions().stream()
                                .mapToLong(partition -> partition.endOffset()
                                        - partition.committed().offset())
                                .sum()));
        manifest.sourceRows()
                .forEach((name, files) ->
                        lines.add("source records of store " + name + ", in case of compaction: records="
                                + files.stream().mapToLong(RecordFile::records).sum()));
        lines.addAll(manifest.omissions());
        return List.copyOf(lines);
    }

    private static String sizeOf(SavedTopic topic) {
        return "partitions=" + topic.partitions().size() + " records=" + topic.records() + " bytes="
                + topic.files().stream().mapToLong(RecordFile::sizeBytes).sum();
    }

    /**
     * Passes all rows of a store, or the unread records of a repartition topic, to a visitor, partition by partition.
     *
     * @throws SavepointException if there is no such store, or a serde fails
     */
    public <K, V> void forEach(SavedStore<K, V> store, Consumer<SavedRow<K, V>> visitor) {
        StoreImage.of(directory, manifest, store.name()).forEach(store, _ -> true, visitor);
    }

    /** Returns the rows of a key: at most one in a key-value store, and its windows or versions in others. It reads the whole store. */
    public <K, V> List<SavedRow<K, V>> get(SavedStore<K, V> store, K key) {
        StoreImage image = StoreImage.of(directory, manifest, store.name());
        KeyMatch wanted = KeyMatch.of(key, store.keySerde());
        List<SavedRow<K, V>> rows = new ArrayList<>();
        image.forEach(store, row -> wanted.matches(image, row), rows::add);
        return List.copyOf(rows);
    }

    /**
     * Begins a changed copy. This savepoint stays as it is.
     *
     * @param target a missing or empty directory
     */
    public SavepointEdit edit(Path target) {
        return new SavepointEdit(directory, manifest, target);
    }
}
