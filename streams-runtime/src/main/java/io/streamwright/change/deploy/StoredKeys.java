package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.streamwright.DslStoreFormat;
import io.streamwright.control.Partitioning;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.rows.KeySchema;
import io.streamwright.rows.KeyType;
import io.streamwright.rows.ObjectFields;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.rows.StoredSerde;
import io.streamwright.rows.WrittenKey;
import io.streamwright.store.KeyWatch;
import io.streamwright.topology.WindowSuffix;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the keys that processing serializes with the latest keys in a store's changelog. Their bytes have changed if:
 *
 * <ul>
 *   <li>an Avro or Protobuf key has another id than a version of its schema that is stored, or was written in this run;
 *   <li>an equal key is stored with other bytes, or in another partition than the one that its repartition chooses;
 *   <li>or the serializer writes each stored key differently. It is asked only after processing has called it with the same topic and
 *       class, and never for a key that brings its own schema.
 * </ul>
 *
 * <p>These also hold for unchanged code whose serde loses information or encrypts at random. So each run records whether its
 * first keys come back from their bytes. If they did not, only a new version of a schema stops a task. If that is unknown, any new id does.
 * {@link WrittenKey} decides which keys are equal, and which ids are new.
 *
 * <p>After the first keys, only ids are compared. Thread-safe: one lock, which a task then takes only for a new id.
 */
final class StoredKeys<K> {
    static final int MAX_ROWS = 400;
    static final String REMEDY =
            "Keep the former serde, or rewrite the keys of each store that has them with SavepointEdit.rekey";

    static final String COMES_BACK = "comes back";
    static final String FAITHFUL = Readings.idOf("key " + COMES_BACK);

    private static final String LOSSY = Readings.idOf("key loses information");
    private static final Logger LOG = LoggerFactory.getLogger(StoredKeys.class);
    private static final int WATCHED_KEYS = 1_000;

    private final DeclaredStore store;
    private final StoredSerde<K> serde;
    private final KeyChange reporting;
    private final Set<String> former;
    private final Readings readings;
    private final Map<Bytes, Stored> keys = new LinkedHashMap<>();
    private final Set<Bytes> prefixes = new HashSet<>();

    /** Filled at the first need, because a registry may be down at the start. */
    private final ListMultimap<String, Stored> byContent = ArrayListMultimap.create();

    private final Map<Stored, K> objects = new LinkedHashMap<>();
    private boolean isRead;
    private boolean triesKeys = true;
    private boolean isLossy;
    private final Set<String> rewrittenFor = new HashSet<>();

    record Stored(Bytes bytes, int partition, List<Header> headers) {}

    private record Change(String text, boolean isOfId) {}

    /** Takes the facts of the former deployment, and where to record those of this one. */
    StoredKeys(
            DeclaredStore store,
            StoredSerde<K> serde,
            List<Stored> latest,
            KeyChange reporting,
            Set<String> former,
            Readings readings) {
        this.former = former;
        this.isLossy = former.contains(LOSSY);
        this.readings = readings;
        this.store = store;
        this.serde = serde;
        this.reporting = reporting;
        for (Stored key : latest) {
            keys.put(key.bytes, key);
            prefixes.add(RegistryPrefix.of(key.bytes.get()));
        }
    }

    /** Returns the watches for the store, and for the repartition topic that places its rows. */
    Map<String, KeyWatch> watches() {
        Map<String, KeyWatch> all = new HashMap<>();
        Partitioning rows = store.partitioning();
        all.put(store.topic(), new Watch(store.topic(), true, this::changeInStore));
        if (!keys.isEmpty()
                && rows.owner() == Partitioning.Owner.KEY
                && rows.kind().pendingWork().isEmpty()
                && rows.keyedBy().size() == 1
                && rows.windowBytes() == 0) {
            String topic = Iterables.getOnlyElement(rows.keyedBy());
            int partitions = store.inputs().getOrDefault(topic, 1);
            if (partitions > 1 && !store.sources().contains(topic)) {
                boolean hasStoredBytes = RegistryPrefix.provesSameBytes(keys.size(), partitions)
                        && keys.values().stream()
                                .allMatch(stored ->
                                        KeyPartitioner.partition(stored.bytes.get(), partitions) == stored.partition);
                all.put(
                        topic,
                        new Watch(
                                topic,
                                hasStoredBytes,
                                (written, key, bytes, serializer) -> changeOfPartition(written, key, bytes, partitions)
                                        .or(() -> hasStoredBytes
                                                ? changeOfAll(key, bytes, serializer, topic)
                                                : Optional.empty())));
            }
        }
        return all;
    }

    private Optional<Change> changeInStore(WrittenKey written, Object key, byte[] bytes, Serializer<?> serializer) {
        if (triesKeys) {
            Optional<Boolean> comesBack = read(bytes, List.of()).map(written::isSameAs);
            comesBack.ifPresent(is -> readings.learn(
                    store.topic(), Set.of(is ? FAITHFUL : LOSSY), is ? Set.of() : Set.of(FAITHFUL), Integer.MAX_VALUE));
            triesKeys = comesBack.orElse(false);
            isLossy |= !comesBack.orElse(true);
        }
        if (keys.isEmpty() || keys.containsKey(Bytes.wrap(bytes))) {
            return Optional.empty();
        }
        // With a known id, an equal key under another one is left from an earlier change.
        Bytes prefix = RegistryPrefix.of(bytes);
        return equalTo(written, key)
                .filter(stored -> !prefixes.contains(prefix) || prefix.equals(RegistryPrefix.of(stored.bytes.get())))
                .map(stored -> describe(bytes, stored.bytes.get()))
                .or(() -> changeOfAll(key, bytes, serializer, serde.topic()));
    }

    private Optional<Change> changeOfPartition(WrittenKey written, Object key, byte[] bytes, int partitions) {
        int partition = KeyPartitioner.partition(bytes, partitions);
        return equalTo(written, key)
                .filter(_ -> byContent.get(ObjectFields.of(key).content().orElseThrow()).stream()
                        .noneMatch(stored -> stored.partition == partition))
                .map(stored -> new Change(
                        "sends a stored key to another partition", describe(bytes, stored.bytes.get()).isOfId));
    }

    private Optional<Stored> equalTo(WrittenKey written, Object key) {
        readAll();
        return ObjectFields.of(key)
                .content()
                .flatMap(content -> byContent.get(content).stream()
                        .filter(stored -> written.isSameAs(requireNonNull(objects.get(stored))))
                        .findFirst());
    }

    private void readAll() {
        if (!isRead) {
            isRead = true;
            for (Stored stored : keys.values()) {
                Optional<K> read = read(stored.bytes.get(), stored.headers);
                if (read.isEmpty()) {
                    LOG.warn(
                            "cannot tell whether the keys of store {} keep their bytes, because a stored one cannot be read",
                            store.spec().name());
                    break;
                }
                objects.put(stored, read.get());
                ObjectFields.of(read.get()).content().ifPresent(content -> byContent.put(content, stored));
            }
        }
    }

    /** Returns the id with which a version of a schema is stored. Keys that cannot be read, while a new one can, may be of any schema. */
    private Optional<FormerId> storedIdOf(WrittenKey written, KeySchema schema, byte[] newKey) {
        boolean isRegistryUp = !keys.isEmpty() && read(newKey, List.of()).isPresent();
        isRead &= !objects.isEmpty();
        readAll();
        Map<Bytes, Optional<K>> oneOfEachId = new LinkedHashMap<>();
        keys.values()
                .forEach(stored -> oneOfEachId.putIfAbsent(
                        RegistryPrefix.of(stored.bytes.get()), Optional.ofNullable(objects.get(stored))));
        oneOfEachId.remove(Bytes.wrap(Bytes.EMPTY));
        Optional<FormerId> id = FormerId.likeliest(oneOfEachId.entrySet().stream()
                .filter(stored -> stored.getValue().isPresent() || isRegistryUp)
                .limit(KeyIds.MAX_IDS)
                .map(stored -> new FormerId(stored.getKey(), written.replacesIdOf(stored.getValue()))));
        if (id.isEmpty()
                && !oneOfEachId.isEmpty()
                && oneOfEachId.values().stream()
                        .flatMap(Optional::stream)
                        .map(KeyType::of)
                        .noneMatch(written.type()::equals)) {
            LOG.warn(
                    "store {} gets keys of type {}, unlike its latest rows. If that type replaces theirs, they will not be found. {}",
                    store.spec().name(),
                    schema.name(),
                    REMEDY);
        }
        return id;
    }

    /** Describes how the bytes of one key differ. */
    private static Change describe(byte[] now, byte[] stored) {
        return RegistryPrefix.lengthIn(now) > 0
                        && RegistryPrefix.lengthIn(stored) > 0
                        && Arrays.equals(RegistryPrefix.bodyOf(now), RegistryPrefix.bodyOf(stored))
                ? new Change(KeyChange.ofId(RegistryPrefix.of(now), RegistryPrefix.of(stored)), true)
                : new Change("writes stored keys as other bytes", false);
    }

    /** Serializes the stored keys again, once for each topic. */
    @SuppressWarnings("unchecked") // it has just written a key of the same class
    private Optional<Change> changeOfAll(Object key, byte[] bytes, Serializer<?> serializer, String topic) {
        // In a store with headers, bytes without an id may depend on those.
        if (objects.isEmpty()
                || !rewrittenFor.add(topic)
                || KeySchema.withId(key, bytes).isPresent()
                || (store.spec().format() == DslStoreFormat.HEADERS && RegistryPrefix.lengthIn(bytes) == 0)
                || objects.values().stream().anyMatch(stored -> stored.getClass() != key.getClass())) {
            return Optional.empty();
        }
        var writer = new StoredSerde<>(
                new Serdes.WrapperSerde<>((Serializer<K>) serializer, null),
                topic,
                serde.hasHeaders() || !topic.equals(serde.topic()));
        BiPredicate<K, byte[]> comesBack =
                (read, written) -> Arrays.equals(writer.write(read, new RecordHeaders()), written);
        Map.Entry<Stored, K> first = objects.entrySet().iterator().next();
        try {
            boolean differs = objects.entrySet().stream()
                            .noneMatch(stored -> comesBack.test(
                                    stored.getValue(), stored.getKey().bytes.get()))
                    // A deserializer that loses information shows nothing.
                    && read(bytes, first.getKey().headers)
                            .filter(read -> comesBack.test(read, bytes))
                            .isPresent();
            return differs
                    ? Optional.ofNullable(writer.write(first.getValue(), new RecordHeaders()))
                            .map(now -> describe(now, first.getKey().bytes.get()))
                    : Optional.empty();
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot tell whether the keys of store {} keep their bytes: {}",
                    store.spec().name(),
                    e.toString());
            return Optional.empty();
        }
    }

    private Optional<K> read(byte[] bytes, List<Header> headers) {
        try {
            return Optional.ofNullable(serde.read(bytes, headers.toArray(Header[]::new)));
        } catch (Throwable e) { // as in the check at the start, which reports a serde that cannot read
            Throwables.throwIfInstanceOf(e, VirtualMachineError.class);
            LOG.debug(
                    "a key of store {} cannot be read for comparison",
                    store.spec().name(),
                    e);
            return Optional.empty();
        }
    }

    private interface Comparison {
        Optional<Change> change(WrittenKey written, Object key, byte[] bytes, Serializer<?> serializer);
    }

    private final class Watch implements KeyWatch {
        private final String topic;
        private final boolean hasStoredBytes;
        private final Comparison comparison;
        private final KeyIds ids = new KeyIds();
        private Optional<String> change = Optional.empty();
        private boolean hasWarned;
        private boolean hasSuspected;

        // Volatile: tasks read it without the lock. Of a windowed key, only the id is compared.
        private volatile int keysLeft = WindowSuffix.of(serde.serde().serializer()) > 0 ? 0 : WATCHED_KEYS;

        /** Without {@code hasStoredBytes}, the ids in its topic may differ from the stored ones. */
        Watch(String topic, boolean hasStoredBytes, Comparison comparison) {
            this.topic = topic;
            this.hasStoredBytes = hasStoredBytes;
            this.comparison = comparison;
        }

        @Override
        public boolean observe(Object key, byte[] bytes, Serializer<?> serializer) {
            if (keysLeft == 0 && ids.contains(bytes)) {
                return true;
            }
            synchronized (StoredKeys.this) {
                if (hasWarned) {
                    return false;
                }
                int left = keysLeft;
                var written = new WrittenKey(
                        key,
                        bytes,
                        serializer,
                        topic,
                        serde.hasHeaders() || !topic.equals(serde.topic()),
                        () -> isLossy);
                change = change.or(() -> newId(written, key, bytes));
                Optional<Change> found = change.isEmpty() && left > 0
                        ? comparison.change(written, key, bytes, serializer)
                        : Optional.empty();
                if (found.isPresent() && isProven(found.get(), written)) {
                    change = found.map(Change::text);
                } else if (found.isPresent()) {
                    suspect(found.get().text);
                    left = 0;
                }
                if (change.isEmpty()) {
                    keysLeft = Math.max(0, left - 1);
                    return left > 1 || ids.contains(bytes);
                }
                reporting.report(change.get(), REMEDY, "for one start");
                hasWarned = true;
                return false;
            }
        }

        private boolean isProven(Change found, WrittenKey written) {
            return !former.contains(LOSSY)
                    && (former.contains(FAITHFUL) || (found.isOfId && !isLossy))
                    && written.isRepeatable();
        }

        private Optional<String> newId(WrittenKey written, Object key, byte[] bytes) {
            Optional<KeySchema> schema =
                    ids.contains(bytes) || ids.isFull() ? Optional.empty() : KeySchema.withId(key, bytes);
            if (schema.isEmpty()) {
                return Optional.empty();
            }
            Bytes id = RegistryPrefix.of(bytes);
            if (prefixes.contains(id)) {
                ids.add(written, bytes);
                return Optional.empty();
            }
            Optional<FormerId> stored = hasStoredBytes ? storedIdOf(written, schema.get(), bytes) : Optional.empty();
            Optional<FormerId> replaced = ids.claim(written, bytes, stored, claimed -> read(claimed, List.of()));
            Optional<String> text = replaced.map(other -> KeyChange.ofId(id, other.id()));
            if (replaced.filter(FormerId::isProven).isPresent()) {
                return text;
            }
            text.ifPresent(this::suspect);
            return Optional.empty();
        }

        private void suspect(String text) {
            if (!hasSuspected) {
                hasSuspected = true;
                reporting.suspect(text, REMEDY);
            }
        }
    }
}
