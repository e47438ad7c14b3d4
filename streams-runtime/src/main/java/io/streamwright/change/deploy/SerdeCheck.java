package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.MoreExecutors;
import io.streamwright.DslStoreFormat;
import io.streamwright.StreamsConfig;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.change.deploy.RowSample.Row;
import io.streamwright.change.deploy.TrialReads.Finding;
import io.streamwright.change.deploy.TrialReads.Side;
import io.streamwright.change.deploy.TrialReads.Stored;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.StateDescription;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import io.streamwright.rows.HeldValue;
import io.streamwright.rows.RowFormat;
import io.streamwright.rows.StoredSerde;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.store.KeyWatch;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.WindowSuffix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the serdes of a store or repartition topic read its rows as they were meant. Kafka's own serdes are compared by type, since
 * most of them read any bytes. All others make {@link TrialReads} of a sample, whose keys become the {@link StoredKeys}.
 *
 * <p>Only the deployment that causes a finding is refused. So a running instance makes the same trials with a few rows that it writes,
 * and records the outcome as its {@link Readings}. Confined to the lock of the {@link DeploymentCheck}, except for those trials.
 */
final class SerdeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SerdeCheck.class);
    private static final Set<String> TEXT_TYPES = Set.of("String", "UUID");
    private static final Pattern GENERATED_NAME = Pattern.compile("\\$(\\d|\\$|Proxy)");
    private static final int WIDENING = 32;
    private static final int MAX_OFFSETS_OF_TABLES = 100_000;
    private static final int MAX_FACTS_AT_START = 128;
    private static final int MAX_FACTS = 512;

    private final EngineLog log;
    private final String applicationId;
    private final AcceptedChanges acceptedChanges;
    private final Supplier<ErrorClassifier> classifier;
    private final StreamsConfig config;
    private final Clock clock;
    private final Supplier<Outage> outage;
    private final Readings readings;
    private final Map<String, ObjLongConsumer<List<LogRecord>>> rowReaders = new HashMap<>();
    private final Map<String, Sampled> sampled = new HashMap<>();
    private final Map<String, KeyWatch> watches = new HashMap<>();

    // By topic, because different threads make their trials.
    private final Map<String, Serde<?>> defaultKeys = new HashMap<>();
    private final Map<String, Serde<?>> defaultValues = new HashMap<>();

    /** Lasts as long as the instance, so it has no values. */
    private record Sampled(boolean hasRows, List<LatestRow> latest, TrialReads reads) {}

    private record LatestRow(String id, Optional<StoredKeys.Stored> key) {}

    SerdeCheck(EngineLog log, StreamsConfig config, Readings readings, Clock clock) {
        this.log = log;
        this.applicationId = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        this.acceptedChanges = AcceptedChanges.of(config);
        this.classifier = Suppliers.memoize(config::errorClassifier);
        this.config = config;
        this.clock = clock;
        this.outage = Suppliers.memoize(() -> new Outage(classifier.get(), clock));
        this.readings = readings;
    }

    /**
     * Checks one store, and returns what to record if the application starts.
     *
     * @param before null if no earlier run has described the store
     * @param hasChangelog whether a changelog of its own exists, with rows of this kind of store
     * @param isCleared whether a rebuild will read each of its rows
     */
    RecordedSerdes check(
            DeclaredStore store,
            @Nullable StateDescription before,
            boolean hasChangelog,
            boolean isCleared,
            DeploymentReport report) {
        var place = new Place(
                store.topic(),
                store.role().data(),
                store.spec().format() == DslStoreFormat.HEADERS,
                before,
                side -> (isCleared || side.wasReadable(Readings.in(before)))
                        && !acceptedChanges.has(side.kind(), store.spec().name()));
        // An edit may have converted only some of the rows in a savepoint.
        boolean isRestored = before != null && before.topicId().isEmpty();
        Sampled found = place.sample(hasChangelog, () -> place.readChangelog(isRestored));
        watchKeys(store, place, found);
        if (!isCleared && isLookedUp(place.kind) && place.hasOtherKeySerializer() && !place.isRefused(found)) {
            // One can take the bytes of the other for another key, and write them again. No trial shows that.
            report.doubtful(
                    store.spec().name(),
                    "has keys that were written by " + place.old.keySerializer()
                            + ", and will look them up with " + place.keySerializer
                            + ". Unless both give a key the same bytes, its row is missed. Then go back, and rewrite the keys (docs/change/schemas.md)");
        }
        return place.judge(found, "store", store.spec().name(), report);
    }

    /** Checks the unread records of a repartition topic, and returns its record. */
    StateDescription checkTopic(
            String topic,
            HeldData data,
            StateDescription now,
            @Nullable StateDescription before,
            boolean exists,
            DeploymentReport report) {
        // A record that cannot be read may be the only one, and goes to the deserialization handler.
        var place = new Place(topic, data, false, before, _ -> false);
        Sampled found = place.sample(
                exists,
                () -> place.read(
                        RowSample.unread(log, topic, data.kind(), log.topics().lastCommittedOffsets(applicationId))
                                .live()));
        return readings.addTo(now.following(before, place.judge(found, "topic", topic, report)), before);
    }

    Map<String, ObjLongConsumer<List<LogRecord>>> rowReaders(Set<String> internalTopics) {
        return Map.copyOf(Maps.filterKeys(rowReaders, internalTopics::contains));
    }

    /**
     * Returns the watches for all built-in stores whose rows depend on the bytes of their keys, and for the repartition topics before them.
     * Those with a changelog of their own must have been checked.
     */
    Map<String, KeyWatch> keyWatches(Collection<StoreNode> stores) {
        Map<String, KeyWatch> all = new HashMap<>(watches);
        for (StoreNode store : stores) {
            if (!store.hasOwnChangelog()
                    && store.builder() instanceof SpecifiedStoreBuilder<?>
                    && isLookedUp(store.role().kind())) {
                all.put(
                        KeyWatch.nameOf(applicationId, store.name()),
                        new LocalKeys(new KeyChange(store.name(), !acceptedChanges.has(Kind.KEYS, store.name()))));
            }
        }
        return Map.copyOf(all);
    }

    /** The other rows are read in the order of their times. */
    private static boolean isLookedUp(RowKind kind) {
        return kind != RowKind.JOIN_BUFFER && kind != RowKind.DELAYED;
    }

    private void watchKeys(DeclaredStore store, Place place, Sampled found) {
        StoredSerde<?> keys = Optional.ofNullable(place.sides.get(RecordedSerdes.keyField(place.kind, HeldData.WHOLE)))
                .<StoredSerde<?>>map(Side::serde)
                .orElse(place.windowedKeys);
        // A waiting record would reach a later store in the partition of its former bytes.
        boolean dependsOnBytes =
                isLookedUp(place.kind) || !store.partitioning().laterStores().isEmpty();
        if (keys == null
                || keys.isPure()
                || !dependsOnBytes
                || !store.topic()
                        .equals(KeyWatch.nameOf(applicationId, store.spec().name()))) {
            return;
        }
        List<LatestRow> rows = found.latest.stream()
                .filter(row -> !place.accepted.contains(row.id))
                .toList();
        boolean isAccepted = acceptedChanges.has(Kind.KEYS, store.spec().name())
                || (place.old.accepted().isEmpty() && !rows.isEmpty())
                || place.accepted.remove(Readings.idOf("keys"));
        if (isAccepted) {
            // These rows may have former keys for good. Those written from now on show the next change.
            rows.forEach(row -> place.accepted.add(row.id));
        }
        var reporting = new KeyChange(store.spec().name(), !isAccepted);
        boolean wasPlain = !Place.isAnyBytes(place.old.type(RecordedSerdes.keyField(place.kind, HeldData.WHOLE)));
        watches.putAll(new StoredKeys<>(
                        store,
                        keys,
                        rows.stream().flatMap(row -> row.key.stream()).toList(),
                        reporting,
                        wasPlain ? Set.of(StoredKeys.FAITHFUL) : place.facts,
                        readings)
                .watches());
    }

    private static String idOf(Row row) {
        return Readings.idOf(Bytes.wrap(row.record().key()) + " " + row.record().timestamp() + " "
                + Arrays.hashCode(row.record().value()));
    }

    /** One store or topic. */
    private final class Place {
        private final String topic;
        private final RowKind kind;
        private final RowFormat format;
        private final boolean hasHeaders;
        private final RecordedSerdes old;
        private final Set<String> accepted;
        private final Set<String> facts;
        private final Predicate<Side<?>> failureCounts;

        /** By their fields in the {@link RecordedSerdes}. */
        private final Map<String, Side<?>> sides = new TreeMap<>();

        private final Map<String, String> types = new TreeMap<>();
        private final Map<String, String> encodings = new TreeMap<>();
        private final Map<String, Integer> windowBytes = new TreeMap<>();

        /** Set for a table with windowed keys, which may come from another application. */
        private @Nullable StoredSerde<?> windowedKeys;

        private String keySerializer = "";

        /** Tasks number their rows alike, so only the one that is furthest causes trials. */
        private long nextRow;

        Place(
                String topic,
                HeldData data,
                boolean hasHeaders,
                @Nullable StateDescription before,
                Predicate<Side<?>> failureCounts) {
            this.facts = Readings.in(before);
            this.failureCounts = failureCounts;
            this.topic = topic;
            this.kind = data.kind();
            this.format = new RowFormat(kind);
            this.hasHeaders = hasHeaders;
            this.old = before == null ? RecordedSerdes.UNKNOWN : before.serdes();
            this.accepted = new HashSet<>(old.accepted().orElse(Set.of()));
            data.parts().forEach((part, serdes) -> {
                Serde<?> keys = serdes.keys() == null
                        ? defaultKeys.computeIfAbsent(topic, _ -> config.defaultKeySerde())
                        : serdes.keys();
                int window = keys == null ? 0 : WindowSuffix.of(keys.serializer());
                windowBytes.put(RecordedSerdes.windowField(kind == RowKind.SINKS ? part : HeldData.WHOLE), window);
                if (keys != null && window > 0 && kind.pendingWork().isEmpty()) {
                    windowedKeys = new StoredSerde<>(keys, topic, hasHeaders);
                }
                if (keys != null && part.equals(HeldData.WHOLE) && !kind.isTopic()) {
                    keySerializer = StoredSerde.nameOf(keys.serializer());
                }
                // A windowed key is read in the store of its aggregation.
                add(window == 0 ? keys : null, true, part, format.keyTopic(applicationId, topic, part));
                add(
                        serdes.values() == null
                                ? defaultValues.computeIfAbsent(topic, _ -> config.defaultValueSerde())
                                : serdes.values(),
                        false,
                        part,
                        format.valueTopic(applicationId, topic, part, data.aggregation()));
            });
        }

        private void add(@Nullable Serde<?> serde, boolean isKey, String part, String serdeTopic) {
            if (serde != null) {
                String field = isKey ? RecordedSerdes.keyField(kind, part) : RecordedSerdes.valueField(part);
                types.put(field, StoredSerde.typeOf(serde));
                encodings.put(field, StoredSerde.encodingOf(serde.serializer()));
                sides.put(
                        field,
                        new Side<>(
                                new StoredSerde<>(serde, serdeTopic, hasHeaders || format.passesHeaders()),
                                isKey,
                                part,
                                !isAnyBytes(old.type(field)),
                                old.accepted().isPresent() && (!isKey || accepted.isEmpty())));
            }
        }

        Sampled sample(boolean exists, Supplier<Sampled> reading) {
            boolean isUnchanged = !types.containsValue("") && (old.accepted().isEmpty() || types.equals(old.types()));
            return exists && (windowedKeys != null || (!isUnchanged && !sides.isEmpty()))
                    ? sampled.computeIfAbsent(topic, _ -> reading.get())
                    : read(List.of());
        }

        /**
         * Reads further back while the end of a changelog gives cause to: pending work can be much older, and the last records of a table
         * can all be deletions or aborted.
         */
        Sampled readChangelog(boolean isRestored) {
            boolean isPending = kind.pendingWork().isPresent();
            for (long offsets = isPending && isRestored ? Long.MAX_VALUE : RowSample.USUAL_OFFSETS;
                    ;
                    offsets *= WIDENING) {
                RowSample sample = RowSample.latest(log, topic, kind, offsets);
                Sampled live = read(sample.live());
                if (sample.isExhaustive() || isRefused(live)) {
                    return live;
                }
                if (!isPending) {
                    if (live.hasRows || offsets > MAX_OFFSETS_OF_TABLES) {
                        return live;
                    }
                    continue;
                }
                Sampled former = read(sample.former());
                if ((live.hasRows || former.hasRows) && !isRefused(former)) {
                    return live;
                }
            }
        }

        Sampled read(List<Row> rows) {
            return read(rows, new TrialReads(facts, outage.get()), true);
        }

        private Sampled read(List<Row> rows, TrialReads reads, boolean isStart) {
            ListMultimap<String, Stored> bySide = ArrayListMultimap.create();
            boolean hasRows = false;
            for (Row row : rows) {
                LogRecord record = row.record();
                byte[] key = format.keyOf(record);
                if (key != null) {
                    bySide.put(
                            RecordedSerdes.keyField(kind, format.partOf(record)),
                            new Stored(Bytes.wrap(key), List.of(format.keyHeadersOf(record))));
                }
                for (HeldValue value : format.valuesOf(record)) {
                    hasRows = true;
                    if (value.bytes() != null) {
                        bySide.put(
                                RecordedSerdes.valueField(format.partOf(record)),
                                new Stored(Bytes.wrap(value.bytes()), List.of(value.headers())));
                    }
                }
            }
            types.forEach((field, type) -> {
                if (type.isEmpty() || (isStart && !type.equals(old.type(field)))) {
                    Side<?> side = requireNonNull(sides.get(field));
                    reads.read(side, bySide.get(field), isStart && failureCounts.test(side));
                }
            });
            return new Sampled(
                    hasRows,
                    Lists.reverse(rows).stream()
                            .limit(isStart ? StoredKeys.MAX_ROWS : 0)
                            .map(this::withoutValue)
                            .toList(),
                    reads);
        }

        private LatestRow withoutValue(Row row) {
            return new LatestRow(
                    idOf(row),
                    Optional.ofNullable(format.keyOf(row.record()))
                            .map(key -> new StoredKeys.Stored(
                                    Bytes.wrap(key),
                                    row.partition(),
                                    List.of(row.record().headers()))));
        }

        private void readWritten(List<LogRecord> rows, long number) {
            try {
                if (number >= nextRow) {
                    nextRow = number + 1;
                    var reads = new TrialReads(Set.of(), new Outage(classifier.get(), clock));
                    read(new RowSample(kind).whole(Lists.transform(rows, row -> new Row(0, row))), reads, false);
                    readings.learn(topic, reads.held(), reads.findings().keySet(), MAX_FACTS);
                }
            } catch (RuntimeException e) { // a trial must not fail the commit
                LOG.warn("the serdes of {} are not tried on a row in an unexpected format", topic, e);
            }
        }

        /** Kafka's own serdes are compared by type, and generated names differ between builds of the same code. */
        boolean hasOtherKeySerializer() {
            List<String> both = List.of(old.keySerializer(), keySerializer);
            String field = RecordedSerdes.keyField(kind, HeldData.WHOLE);
            Set<String> ofKafka = ImmutableSet.of(old.type(field), types.getOrDefault(field, ""));
            return !old.keySerializer().equals(keySerializer)
                    && !both.contains("")
                    && !both.stream().allMatch(GENERATED_NAME.asPredicate())
                    && (ofKafka.size() == 1 || ofKafka.contains(""));
        }

        boolean isRefused(Sampled found) {
            return !changesIn(found).isEmpty();
        }

        List<Finding> changesIn(Sampled found) {
            return findingsIn(found).stream()
                    .filter(finding -> finding.isChange() && isNew(finding))
                    .toList();
        }

        /** Old rows keep an ignored field, which is reported only once. */
        private boolean isNew(Finding finding) {
            String id = Readings.idOf(finding.field());
            return !accepted.contains(id) && !facts.contains(id);
        }

        RecordedSerdes judge(Sampled found, String resource, String name, DeploymentReport report) {
            String remedy = kind.isTopic() ? ". Or " + DeploymentReport.DRAIN : "";
            for (Finding finding : findingsIn(found)) {
                if (isNew(finding) && finding.isChange()) {
                    report.incompatible(finding.kind(), resource, name, finding.text() + remedy);
                } else if (isNew(finding)) {
                    report.warning(resource + " " + name + ": " + finding.text());
                }
                if (!finding.field().isEmpty()) {
                    accepted.add(Readings.idOf(finding.field()));
                }
            }
            if (types.containsValue("")) {
                readings.learn(topic, found.reads.held(), found.reads.findings().keySet(), MAX_FACTS_AT_START);
                // One trial at a time, and no task waits for that of another.
                Executor trials = MoreExecutors.newSequentialExecutor(Runnable::run);
                rowReaders.put(topic, (rows, number) -> trials.execute(() -> readWritten(rows, number)));
            }
            return new RecordedSerdes(types, encodings, keySerializer, windowBytes, hasHeaders, Optional.of(accepted));
        }

        /** Changes come first, since only the first finding about a field is reported. */
        private List<Finding> findingsIn(Sampled found) {
            List<Finding> findings = new ArrayList<>();
            boolean isEmpty = kind.pendingWork().isPresent() && !topic.isEmpty() && !found.hasRows;
            types.forEach((field, now) -> {
                String before = old.type(field);
                Side<?> side = requireNonNull(sides.get(field));
                if (isEmpty || isAnyBytes(before) || isAnyBytes(now)) {
                    return;
                }
                if (!before.equals(now) && !TEXT_TYPES.containsAll(List.of(before, now))) {
                    findings.add(new Finding(
                            side.kind(),
                            "",
                            "its " + side.name() + "s were written as " + before
                                    + " and would be read as " + now
                                    + ". Keep the former serde, or convert them in a savepoint",
                            true));
                } else if (!old.encodings().getOrDefault(field, "").equals(encodings.get(field))) {
                    // No proof: the encoding need not be on record, and many agree on ASCII.
                    findings.add(new Finding(
                            side.kind(),
                            "",
                            "its " + side.name()
                                    + "s were written in another encoding, unless only the library was upgraded."
                                    + " If their bytes differ, go back to the former encoding, or convert them in a savepoint",
                            false));
                }
            });
            findings.addAll(found.reads.findings().values());
            findings.sort(Comparator.comparing(any -> !any.isChange()));
            return findings;
        }

        private static boolean isAnyBytes(String type) {
            return type.isEmpty() || type.startsWith("Byte");
        }
    }
}
