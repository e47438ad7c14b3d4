package io.streamwright.savepoint;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.change.replay.Replay;
import io.streamwright.change.replay.ReplayState;
import io.streamwright.control.EditMarks;
import io.streamwright.control.StateDescription;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.HeldValue;
import io.streamwright.rows.RowFormat;
import io.streamwright.rows.StoredSerde;
import io.streamwright.savepoint.SavedTopic.Role;
import io.streamwright.store.NoteStores;
import io.streamwright.store.RowEdits;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A changed copy of a savepoint. It appears in its directory with {@link #commit}; closing it before is a dry run.
 *
 * <p>Each call rewrites the whole store, so put many rows with {@link #putAll}. By default a change reaches only its table's own outputs, and
 * operators downstream keep what they have derived; see {@link #forwarding}. After an exception, the edit can only be closed.
 *
 * <p>Confined to one thread.
 */
public final class SavepointEdit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SavepointEdit.class);
    private static final Pattern TOPIC_NAME = Pattern.compile("[\\w.-]{1,249}");

    private final DraftDirectory draft;
    private final Map<String, UnaryOperator<byte[]>> recordKeys = new HashMap<>();
    private final FormerKeys formerKeys = new FormerKeys();
    private final Set<String> changedStores = new TreeSet<>();
    private final UnemittedChanges unemitted = new UnemittedChanges();
    private final Set<String> rekeyed = new TreeSet<>();
    private final Set<String> dequeued = new TreeSet<>();
    private final EditMarks.Draft marks;
    private Manifest manifest;
    private boolean forwards;
    private boolean isUsable = true;

    SavepointEdit(Path source, Manifest manifest, Path target) {
        this.manifest = manifest;
        this.marks = manifest.state().edits().next(manifest.createdMs());
        this.draft = new DraftDirectory(target);
        try {
            draft.copyAll(source, manifest.files());
        } catch (SavepointException e) {
            draft.close();
            throw e;
        }
    }

    /**
     * Sets whether the following calls that put, transform, delete or erase rows are forwarded, and returns this edit. After the restore,
     * a table then emits each changed row as one update, before it takes input. Of a versioned table, that is the latest version.
     *
     * <p>A row whose update has yet to be emitted keeps it, whatever is set here: a later put or deletion replaces its new value.
     *
     * <p>While updates wait, reading the savepoint shows the new values, but its files still have the old ones, also after an erasure. Convert
     * formats and keys first, since the application must read both values. A rebuild of the store drops the updates, with a warning.
     */
    public SavepointEdit forwarding(boolean isForwarded) {
        forwards = isForwarded;
        return this;
    }

    /**
     * Adds an empty key-value store, for an operator that the next deployment brings.
     *
     * @param partitions as many as that operator's input has
     */
    public void addStore(String name, int partitions) {
        String changelog = manifest.applicationId() + "-" + name + "-changelog";
        manifest = step(() -> {
            if (manifest.descriptions().containsKey(name)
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
            return manifest.with(name, StateDescription.ofNewStore(changelog))
                    .with(new SavedTopic(
                            changelog,
                            Role.CHANGELOG,
                            Uuid.ZERO_UUID,
                            new InternalTopicSettings(Map.of()).compacted(),
                            empty));
        });
    }

    /**
     * Says how the keys of a store are serialized in the topic that partitions it, so that {@link #putAll} finds the partitions of new rows.
     *
     * @param recordKey maps the serialized key of a row, without its window, to that of the records. It is the identity if a schema has
     *     the same id in all topics
     */
    public void byKey(String store, UnaryOperator<byte[]> recordKey) {
        recordKeys.put(store, recordKey);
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
     * @throws SavepointException if it is another kind of store, its rows are not where the default partitioner puts their keys, or
     *     they are too few to show that for keys with a schema id. See {@link #byKey}
     */
    public <K, V> long putAll(SavedStore<K, V> store, Consumer<BiConsumer<K, V>> source) {
        return step(() -> {
            StoreImage image = image(store.name());

            if (image.kind() != RowKind.TABLE) {
                throw new SavepointException("store " + store.name() + " is a "
                        + image.description().shape()
                        + image.kind().pendingWork().map(work -> " of " + work).orElse("")
                        + ". Its rows can be transformed or deleted, but not put");
            }
            List<RecordFile.Writer> files = newFiles(image);
            var keys = new NewKeys<>(image, store.keySerde(), Optional.ofNullable(recordKeys.get(image.name())));
            long[] timestamps = IntStream.range(0, files.size())
                    .mapToLong(partition -> copyRows(image, keys, partition, files.get(partition)))
                    .toArray();
            StoredSerde<V> values =
                    image.values(store.valueSerde(), new LogRecord(0, 0, null, null, LogRecord.NO_HEADERS));
            var waiting = new SavedEdits(image);
            boolean forwardsAll = forwards && waiting.canForward();
            List<RecordFile.Writer> edits = newFiles(image);
            List<Set<Bytes>> edited = new ArrayList<>();
            IntStream.range(0, files.size()).forEach(partition -> {
                waiting.forEach(partition, edit -> edits.get(partition).add(RowEdits.encode(edit)));
                edited.add(forwardsAll ? Set.of() : waiting.keysIn(partition));
            });
            var count = new AtomicLong();
            source.accept((key, value) -> {
                Headers headers = new RecordHeaders();
                byte[] keyBytes = keys.serialize(key, headers);
                int partition = keys.partitionOf(keyBytes);
                var row = new LogRecord(
                        -1,
                        timestamps[partition],
                        keyBytes,
                        values.write(requireNonNull(value, "value cannot be null"), headers),
                        headers.toArray());
                marks.replaced(image.name(), keyBytes, !image.hasPlainKey(row));
                if (forwardsAll || edited.get(partition).contains(Bytes.wrap(keyBytes))) {
                    edits.get(partition).add(RowEdits.encode(row));
                } else {
                    files.get(partition).add(row);
                }
                count.incrementAndGet();
            });
            keys.requireKnownPartitions();
            replace(image.topic(), compacted(files));
            manifest = waiting.replace(compacted(edits), manifest, draft);
            return noteChanges(image, count.get());
        });
    }

    private List<RecordFile> compacted(List<RecordFile.Writer> files) {
        return files.stream().map(file -> Compaction.of(file.finish(), draft)).toList();
    }

    /** Returns the timestamp for new rows. A later one would advance the store's time, and could make rows expire. */
    private long copyRows(StoreImage image, NewKeys<?> keys, int partition, RecordFile.Writer target) {
        var newestMs = new AtomicLong(-1);
        image.topic().partitions().get(partition).file().forEach(draft.path(), record -> {
            if (keys.partitionOf(requireNonNull(record.key())) != partition) {
                throw new SavepointException(
                        "store " + image.name()
                                + " is not partitioned by the hash of its keys, so the partition of a new row is unknown. Change existing rows with transform, or give SavepointEdit.byKey the keys of its input");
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
     * Replaces each value of a store or repartition topic, and returns how many rows changed. Keys, timestamps and headers stay, as do
     * the idempotency keys of pending calls. For an update that waits, its old value is replaced too.
     *
     * @param change returns the new value. Null deletes a row of a table, or an unread record of a stream
     * @throws SavepointException if it is forwarded and has another type of serde, or is not forwarded and changes a row with a forwarded edit
     */
    public <K, V, R> long transform(
            SavedStore<K, V> store, Serde<R> newValueSerde, Function<SavedRow<K, V>, @Nullable R> change) {
        return step(() -> {
            StoreImage image = image(store.name());
            image.requireKnownValues();
            image.requireOneType(store.valueSerde());
            var waiting = new SavedEdits(image);
            boolean converts = newValueSerde.serializer().getClass()
                    != store.valueSerde().serializer().getClass();
            if (converts) {
                if (forwards && waiting.canForward()) {
                    throw new SavepointException(
                            "the application must read both values of an update, so a forwarded edit cannot change the serde of store "
                                    + image.name() + ". Convert it first, without forwarding");
                }
                manifest = image.converted(false);
            }
            BiFunction<Integer, LogRecord, Optional<LogRecord>> ofRow = (partition, row) -> {
                LogRecord changed = image.format()
                        .withValues(
                                row,
                                value -> value.bytes() == null
                                        ? null
                                        : serialize(
                                                image,
                                                image.values(newValueSerde, row),
                                                change.apply(image.read(store, partition, row, value)),
                                                value));
                // Without its deletion, the version before it would become valid again.
                return Optional.of(changed)
                        .filter(_ ->
                                changed.value() != null || row.value() == null || image.kind() == RowKind.VERSIONS);
            };
            if (!forwards) {
                waiting.requireUnchangedBy(ofRow);
            }
            long count = rewrite(image, converts ? ofRow : marking(image, ofRow)) + rewriteQueued(image, ofRow);
            if (!forwards || !waiting.canForward()) {
                noteConversion(image);
            }
            return noteChanges(image, count);
        });
    }

    /** Returns a change that also marks the rows which it changes. */
    private BiFunction<Integer, LogRecord, Optional<LogRecord>> marking(
            StoreImage image, BiFunction<Integer, LogRecord, Optional<LogRecord>> change) {
        return (partition, row) -> {
            Optional<LogRecord> changed = change.apply(partition, row);
            byte[] key = image.format().keyOf(row);
            if (key != null && differs(row, changed)) {
                marks.transformed(placeOf(image), key);
            }
            return changed;
        };
    }

    private static boolean differs(LogRecord row, Optional<LogRecord> changed) {
        return changed.isEmpty() || !Arrays.equals(changed.get().value(), row.value());
    }

    /** Treats the queued replays of a repartition topic as its unread records, and returns how many have changed. */
    private long rewriteQueued(StoreImage image, BiFunction<Integer, LogRecord, Optional<LogRecord>> change) {
        var count = new AtomicLong();
        manifest = QueuedReplays.rewrite(
                manifest,
                draft,
                replay -> {
                    Optional<LogRecord> changed = isOfTopic(replay, image)
                            ? change.apply(replay.target(), replay.record())
                            : Optional.of(replay.record());
                    count.addAndGet(differs(replay.record(), changed) ? 1 : 0);
                    return changed.map(replay::with);
                },
                ReplayState.SUPERSEDED);
        return count.get();
    }

    private static boolean isOfTopic(Replay replay, StoreImage image) {
        return replay.holder().isEmpty()
                && replay.source().topic().equals(image.topic().name())
                && image.isSelected(replay.record());
    }

    /** Dead letters keep the former form, as do the queued records that had left a store. */
    private void noteConversion(StoreImage image) {
        marks.changed(placeOf(image), EditMarks.Change.CONVERTED);
        keepQueued(
                image,
                replay -> Optional.of(replay).filter(_ -> !replay.holder().equals(image.name())));
    }

    /** Replaces the queued records. Those without a replacement wait for the user's consent. */
    private void keepQueued(StoreImage cause, Function<Replay, Optional<Replay>> change) {
        manifest = QueuedReplays.rewrite(
                manifest,
                draft,
                replay -> {
                    Optional<Replay> changed = change.apply(replay);
                    if (changed.isEmpty()) {
                        dequeued.add(cause.name());
                    }
                    return changed;
                },
                ReplayState.UNORDERED);
    }

    private String placeOf(StoreImage image) {
        return image.kind().isTopic() ? EditMarks.placeOf(manifest.applicationId(), image.name()) : image.name();
    }

    private static <R> byte @Nullable [] serialize(
            StoreImage image, StoredSerde<R> serde, @Nullable R value, HeldValue former) {
        byte[] bytes = value == null ? null : serde.write(value, former.newHeaders());
        if (bytes == null && !image.format().hasPlainValues()) {
            throw new SavepointException(
                    "a value that waits in " + image.name() + " cannot become null. Delete its key instead");
        }
        return bytes;
    }

    /** Deletes a key from a store of any kind, with all its windows, versions or timers. Returns the number of records. */
    public <K> long delete(SavedStore<K, ?> store, K key) {
        return step(() -> {
            StoreImage image = image(store.name());
            var match = new MarkedKeys(KeyMatch.of(key, store.keySerde()), marks, placeOf(image));
            long count = delete(image, match)
                    + rewriteQueued(image, (_, row) -> Optional.of(row).filter(_ -> !match.matches(image, row)));
            match.markIfUnseen(key, store.keySerde().serializer(), image.topic().name());
            return noteChanges(image, count);
        });
    }

    private long delete(StoreImage image, KeyMatch key) {
        return rewrite(image, (_, row) -> Optional.of(row).filter(_ -> !key.matches(image, row)));
    }

    /**
     * Deletes a key from every store, and its unread records from the internal topics. Values and other keys that contain it stay.
     * With a schema registry, use {@link #eraseIf}, which needs no serializer and finds a key under any version of its schema.
     *
     * @return the number of records, for each store or topic that had any
     */
    public <K> Map<String, Long> erase(K key, Serializer<K> serializer) {
        return step(() -> {
            var match = new MarkedKeys(KeyMatch.serializing(key, serializer), marks, EditMarks.EVERYWHERE);
            Map<String, Long> counts = erase(match);
            // A serializer may register its schema, so it gets a topic that has one, if there is any.
            manifest.changelogs().keySet().stream()
                    .map(this::image)
                    .max(Comparator.comparing(image -> new KeySample(image).mayHaveSchemaIds()))
                    .ifPresent(image ->
                            match.markIfUnseen(key, serializer, image.topic().name()));
            return counts;
        });
    }

    /**
     * Like {@link #erase}, for the keys that pass a test. Keys in formats that the deserializer cannot read stay.
     *
     * @param isErased gets each key that the deserializer reads, of whichever store and class
     * @throws SavepointException if the deserializer fails in a way that may be an outage
     */
    public Map<String, Long> eraseIf(Deserializer<?> keys, Predicate<Object> isErased) {
        marks.changed(EditMarks.EVERYWHERE, EditMarks.Change.TESTED);
        return step(() -> erase(new MarkedKeys(
                new ReadableKeys<>(
                        keys,
                        isErased,
                        StoreImage.topicsIn(manifest).keySet().stream()
                                .map(this::image)
                                .toList()),
                marks,
                EditMarks.EVERYWHERE)));
    }

    private Map<String, Long> erase(KeyMatch key) {
        // The copies of inputs may have the key too. Without them, a restore asks if they were needed.
        manifest = SourceRows.removeFrom(manifest, draft);
        Map<String, SavedTopic> described = StoreImage.topicsIn(manifest);
        List<StoreImage> images = new ArrayList<>();
        for (String name : described.keySet()) {
            StoreImage image = image(name);
            // A serializer is first called for a topic that has a schema already.
            images.add(new KeySample(image).mayHaveSchemaIds() ? 0 : images.size(), image);
        }
        for (SavedTopic topic : manifest.topics(Role.CHANGELOG)) {
            if (manifest.state().isEmpty()) {
                throw new SavepointException(
                        "the kinds of the stores are not recorded. Run the application with this library once, and create another savepoint");
            }
            if (!described.containsValue(topic)
                    && !manifest.edits().containsValue(topic)
                    && !manifest.holdsReplays(topic)
                    && !NoteStores.isChangelog(topic.name())) {
                images.add(plainImage(topic, RowKind.TABLE));
            }
        }
        // A suppressed update has the old value that the operators behind it last saw. The forwarded deletion replaces
        // its new one.
        images.removeIf(image -> forwards && image.kind() == RowKind.SUPPRESSED);
        Map<String, Long> counts = new TreeMap<>();
        for (StoreImage image : images) {
            long count = delete(image, key);
            counts.put(image.name(), count);
            if (count > 0 && !forwards) {
                unemitted.noteUnforwarded(image);
            }
        }
        // A forwarded deletion needs the notes of its row, and then deletes them.
        for (SavedTopic topic : forwards ? List.<SavedTopic>of() : manifest.topics(Role.CHANGELOG)) {
            NoteStores.ownerOf(manifest.applicationId(), topic.name())
                    .ifPresent(owner -> counts.put(
                            topic.name(),
                            eraseNotes(
                                    topic,
                                    described.containsKey(owner) ? image(owner) : plainImage(topic, RowKind.TABLE),
                                    key)));
        }
        manifest.topics().stream()
                .filter(manifest::holdsReplays)
                .forEach(topic -> counts.put(topic.name(), eraseQueued(topic, key)));
        return ImmutableMap.copyOf(Maps.filterValues(counts, count -> count > 0));
    }

    private long eraseNotes(SavedTopic notes, StoreImage owner, KeyMatch key) {
        return delete(
                plainImage(notes, RowKind.TABLE),
                (_, note) -> key.matches(
                        owner,
                        new LogRecord(
                                note.offset(),
                                note.timestamp(),
                                NoteStores.ownersKeyIn(Objects.requireNonNull(note.key())),
                                note.value(),
                                note.headers())));
    }

    private long eraseQueued(SavedTopic saved, KeyMatch key) {
        Map<String, StoreImage> sources = new HashMap<>();
        manifest.topics(Role.INPUT).forEach(topic -> sources.put(topic.name(), plainImage(topic, RowKind.RECORDS)));
        manifest.topics(Role.REPARTITION).forEach(topic -> sources.put(topic.name(), image(topic.name())));
        StoreImage entries = plainImage(saved, RowKind.RECORDS);
        var count = new AtomicLong();
        manifest = QueuedReplays.rewrite(
                manifest,
                draft,
                replay -> {
                    // A held record does not have the format of its task's input.
                    StoreImage format = replay.holder().isEmpty()
                            ? sources.getOrDefault(replay.source().topic(), entries)
                            : entries;
                    // The forwarded deletion subtracts a value that a queued update has yet to add.
                    if ((forwards && replay.isUpdate()) || !key.matches(format, replay.record())) {
                        return Optional.of(replay);
                    }
                    count.incrementAndGet();
                    return Optional.empty();
                },
                ReplayState.SUPERSEDED);
        return count.get();
    }

    private StoreImage plainImage(SavedTopic topic, RowKind kind) {
        return new StoreImage(
                draft.path(),
                manifest,
                topic.name(),
                HeldData.WHOLE,
                StateDescription.ofNewStore(topic.name()),
                topic,
                new RowFormat(kind),
                false);
    }

    /**
     * Rewrites the keys of a store or repartition topic, and moves the rows to the partitions of their new keys. Call it for each one that
     * has those keys, including the stores of {@code suppress} and {@code delay}. Returns the number of rewritten records.
     *
     * <p>Some keys need further steps:
     *
     * <ul>
     *   <li>For a foreign-key join, drain the application before you save. Rewrite its subscription store as {@code NAME/left} or
     *       {@code NAME/right}, for the table whose keys change.
     *   <li>If an input has old and new keys mixed, convert every key with {@code selectKey} or {@code groupBy}.
     *   <li>If lookups have another schema than their global table, convert the key in the join's key selector.
     *   <li>If the source topic of a table without a changelog has both schema ids, write the old rows again with the new schema, and delete
     *       their former keys. Meanwhile, list {@code keys:STORE} in {@code deployment.accepted.changes}. If only the table's local state has
     *       the former id, delete that state.
     *   <li>If you return to the former schema after a failure, rewrite the repartition topic if it has unread records with new keys.
     * </ul>
     *
     * @param store with the serde of the former keys, without their windows. Its value serde is not used
     * @param newKeySerde configured as in the application. It is called for the store and its repartition topic, and may register schemas
     * @throws SavepointException if two keys of a store become one, a window's final result would be lost or repeated, or the partition
     *     of a key cannot be told
     */
    public <K, R> long rekey(SavedStore<K, ?> store, Serde<R> newKeySerde, Function<K, R> change) {
        return step(() -> rekey(store, newKeySerde, change, Optional.empty()));
    }

    /**
     * Like the other {@code rekey}, for rows that a producer, partitioner or processor of yours places.
     *
     * @param partitioner returns the partition for a new key, given the former one
     */
    public <K, R> long rekey(
            SavedStore<K, ?> store,
            Serde<R> newKeySerde,
            Function<K, R> change,
            ToIntBiFunction<R, Integer> partitioner) {
        return step(() -> rekey(store, newKeySerde, change, Optional.of(partitioner)));
    }

    private <K, R> long rekey(
            SavedStore<K, ?> store,
            Serde<R> newKeySerde,
            Function<K, R> change,
            Optional<ToIntBiFunction<R, Integer>> partitioner) {
        StoreImage image = image(store.name());
        if (manifest.edits().containsKey(image.name())) {
            throw new SavepointException(
                    "store " + image.name()
                            + " has edits that wait to be forwarded. Rewrite its keys before those edits, or after the application has run");
        }
        formerKeys.add(image);
        List<RecordFile.Writer> files = newFiles(image);
        var move = new KeyMove<>(image, store.keySerde(), newKeySerde, change, partitioner);
        long count = move.copyTo(files);
        manifest = image.converted(true);
        replace(image.topic(), files.stream().map(RecordFile.Writer::finish).toList());
        noteConversion(image);
        if (image.kind().isTopic()) {
            keepQueued(image, replay -> isOfTopic(replay, image) ? move.moved(replay) : Optional.of(replay));
        } else if (!move.keepsKeys()) {
            rekeyed.add(image.name());
        }
        return count;
    }

    /** Returns the topics that still have the former keys of a store. Their replays would bring those back. */
    private Set<String> withFormerKeysOf(String store) {
        return Sets.filter(image(store).placingTopics(), topic -> !formerKeys.has(topic));
    }

    private void holdBackFormerKeys(String store) {
        Set<String> topics = withFormerKeysOf(store);
        topics.forEach(
                topic -> marks.changed(EditMarks.placeOf(manifest.applicationId(), topic), EditMarks.Change.CONVERTED));
        keepQueued(
                image(store),
                replay -> Optional.of(replay)
                        .filter(_ -> !topics.contains(replay.source().topic())));
    }

    private Stream<String> warningsOfReplays() {
        Set<String> queued = QueuedReplays.sourcesIn(manifest, draft.path());
        return Sets.union(
                        dequeued, Sets.filter(rekeyed, store -> !Collections.disjoint(withFormerKeysOf(store), queued)))
                .stream()
                .map(
                        name -> "queued replays for " + name
                                + " have keys or values that this edit has not converted, so they are left out as UNORDERED."
                                + " Let the application take them before the savepoint, or replay them as they are with --accept unordered-rows");
    }

    private long noteChanges(StoreImage image, long count) {
        if (count > 0) {
            changedStores.add(image.name());
            if (forwards) {
                unemitted.noteForwarded(image);
            } else {
                unemitted.noteUnforwarded(image);
            }
        }
        return count;
    }

    /** Returns why the changes so far may not have the intended result, such as unread records that will be added to an edited total. */
    public List<String> warnings() {
        return step(() -> Streams.concat(
                        changedStores.stream().flatMap(name -> new RecordsUnderway(image(name)).warning().stream()),
                        unemitted.warnings(),
                        warningsOfReplays())
                .toList());
    }

    /**
     * Makes the copy a savepoint, and logs its {@link #warnings}.
     *
     * @throws SavepointException if a store or repartition topic still has keys that {@link #rekey} has rewritten in another
     */
    public Savepoint commit() {

        warnings().forEach(LOG::warn);
        Path directory = step(() -> {
            rekeyed.forEach(this::holdBackFormerKeys);
            if (!manifest.state().isEmpty()) {
                manifest = manifest.with(manifest.state().withEdits(marks.toMarks()));
            }
            formerKeys.requireNoneLeft(draft.path(), manifest);
            return draft.commit(manifest);
        });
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
    private long rewrite(StoreImage image, BiFunction<Integer, LogRecord, Optional<LogRecord>> change) {
        var count = new AtomicLong();
        List<RecordFile.Writer> files = newFiles(image);
        BiFunction<Integer, LogRecord, Optional<LogRecord>> counted = (partition, row) -> {
            Optional<LogRecord> changed = image.isSelected(row) ? change.apply(partition, row) : Optional.of(row);
            if (differs(row, changed)) {
                count.incrementAndGet();
            }
            return changed;
        };
        RowMove.Route route =
                (row, partition, out) -> counted.apply(partition, row).ifPresent(kept -> out.accept(kept, partition));
        var waiting = new SavedEdits(image);
        if ((forwards && waiting.canForward()) || waiting.topic().isPresent()) {
            List<RecordFile.Writer> edits = newFiles(image);
            IntStream.range(0, files.size())
                    .forEach(partition -> waiting.rewrite(
                            partition,
                            forwards,
                            row -> counted.apply(partition, row),
                            files.get(partition),
                            edits.get(partition)));
            manifest = waiting.replace(
                    edits.stream().map(RecordFile.Writer::finish).toList(), manifest, draft);
        } else if (image.kind() == RowKind.CALLS) {
            RowMove.copyCalls(draft.path(), image.topic().files(), files, manifest.createdMs(), route);
        } else {
            image.forEachRow((row, partition) ->
                    route.send(row, partition, (kept, same) -> files.get(same).add(kept)));
        }
        replace(image.topic(), files.stream().map(RecordFile.Writer::finish).toList());
        return count.get();
    }

    private List<RecordFile.Writer> newFiles(StoreImage image) {
        return Stream.generate(draft::newFile)
                .limit(image.topic().partitions().size())
                .toList();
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
