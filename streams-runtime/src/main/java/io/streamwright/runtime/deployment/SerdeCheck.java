package io.streamwright.runtime.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.streamwright.DslStoreFormat;
import io.streamwright.StreamsConfig;
import io.streamwright.Strictness;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.HeldValue;
import io.streamwright.rows.RowFormat;
import io.streamwright.rows.StoredSerde;
import io.streamwright.runtime.deployment.RowSample.Row;
import io.streamwright.runtime.deployment.TrialReads.Finding;
import io.streamwright.runtime.deployment.TrialReads.Side;
import io.streamwright.runtime.deployment.TrialReads.Verdict;
import io.streamwright.state.SpecifiedStoreBuilder;
import io.streamwright.store.KeyWatch;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.WindowSuffix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the serdes of a store or repartition topic read its rows as they were meant. Kafka's own serdes are compared by type, since
 * most of them read any bytes. All others make {@link TrialReads} of a sample, whose keys become the {@link StoredKeys}.
 *
 * <p>Only the deployment that causes a finding is refused. Old rows stay, so the findings with which the application has
 * run are recorded. Confined to the lock of the {@link DeploymentCheck}.
 */
final class SerdeCheck {
    private static final Set<String> TEXT_TYPES = Set.of("String", "UUID");
    private static final int WIDENING = 32;
    private static final int MAX_OFFSETS_OF_TABLES = 100_000;

    /** Begins the recorded id of a finding that names no field. */
    private static final String OF_CHANGE = "#";

    private final LogClient log;
    private final String applicationId;
    private final Set<String> acceptedChanges;
    private final boolean isStrict;
    private final Supplier<ErrorClassifier> classifier;
    private final Supplier<@Nullable Serde<?>> defaultKeys;
    private final Supplier<@Nullable Serde<?>> defaultValues;
    private final TrialReads.Outage outage = new TrialReads.Outage();
    private final Map<String, Sampled> sampled = new HashMap<>();
    private final Map<String, KeyWatch> watches = new HashMap<>();

    /** What to record if the application starts, and what to report. */
    record Result(RecordedSerdes serdes, Optional<String> conflict, List<String> warnings) {}

    private record Sampled(boolean hasRows, List<Row> latest, TrialReads reads) {}

    SerdeCheck(LogClient log, StreamsConfig config) {
        this.log = log;
        this.applicationId = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        this.acceptedChanges = Set.copyOf(config.getList(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG));
        this.isStrict = Strictness.of(config.originals()) != Strictness.LENIENT;
        this.classifier = Suppliers.memoize(config::errorClassifier);
        this.defaultKeys = Suppliers.<@Nullable Serde<?>>memoize(config::defaultKeySerde);
        this.defaultValues = Suppliers.<@Nullable Serde<?>>memoize(config::defaultValueSerde);
    }

    /**
     * Checks one store.
     *
     * @param before null if no earlier run has described the store
     * @param hasChangelog whether a changelog of its own exists, with rows of this kind of store
     */
    Result check(DeclaredStore store, @Nullable StoreRecord before, boolean hasChangelog) {
        var place =
                new Place(store.topic(), store.role().data(), store.spec().format() == DslStoreFormat.HEADERS, before);
        // An edit may have converted only some of the rows in a savepoint.
        boolean isRestored = before != null && before.topicId().isEmpty();
        Sampled found = place.sample(hasChangelog, () -> place.readChangelog(isRestored));
        watchKeys(store, place, found);
        // Without a record, the application may have run with a finding for years.
        return place.judge(found, place.old.accepted().isPresent());
    }

    /** Checks the unread records of a repartition topic, and returns its record. */
    StoreRecord checkTopic(
            String topic,
            HeldData data,
            StoreRecord now,
            @Nullable StoreRecord before,
            boolean exists,
            DeploymentReport report) {
        var place = new Place(topic, data, false, before);
        Result result = place.judge(
                place.sample(
                        exists,
                        () -> place.read(RowSample.unread(
                                        log, topic, data.kind(), log.topics().lastCommittedOffsets(applicationId))
                                .live())),
                true);
        Consumer<String> warn = text -> report.warning("topic " + topic + ": " + text);
        result.warnings.forEach(warn);
        result.conflict.ifPresent(
                acceptedChanges.contains(topic)
                        ? warn
                        : text -> report.misread(
                                topic, text + ". Or run the previous version until the topic's lag is 0"));
        return now.following(before, result.serdes);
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
                        new LocalKeys(
                                new KeyChange(store.name(), isStrict && !acceptedChanges.contains(store.name()))));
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
        List<Row> rows = found.latest.stream()
                .filter(row -> !place.accepted.contains(idOf(row)))
                .toList();
        boolean isAccepted = acceptedChanges.contains(store.spec().name())
                || (place.old.accepted().isEmpty() && !rows.isEmpty())
                || place.accepted.contains(idOf("keys"));
        if (isAccepted) {
            // These rows may have former keys for good. Those written from now on show the next change.
            rows.forEach(row -> place.accepted.add(idOf(row)));
        }
        var reporting = new KeyChange(store.spec().name(), isStrict && !isAccepted);
        watches.putAll(new StoredKeys<>(store, keys, rows, reporting).watches());
    }

    private static String idOf(Row row) {
        return idOf(Bytes.wrap(row.record().key()) + " " + row.record().timestamp() + " "
                + Arrays.hashCode(row.record().value()));
    }

    private static String idOf(Finding finding) {
        return finding.change().isEmpty()
                ? idOf(finding.subject())
                : OF_CHANGE + idOf(finding.subject() + finding.change());
    }

    private static String idOf(String subject) {
        return Hashing.crc32c().hashString(subject, UTF_8).toString();
    }

    /** One store or topic. */
    private final class Place {
        private final String topic;
        private final RowKind kind;
        private final RowFormat format;
        private final boolean hasHeaders;
        private final RecordedSerdes old;
        private final Set<String> accepted;

        /** By their fields in the {@link RecordedSerdes}. */
        private final Map<String, Side<?>> sides = new TreeMap<>();

        private final Map<String, String> types = new TreeMap<>();
        private final Map<String, Integer> windowBytes = new TreeMap<>();

        /** Set for a table with windowed keys, which may come from another application. */
        private @Nullable StoredSerde<?> windowedKeys;

        Place(String topic, HeldData data, boolean hasHeaders, @Nullable StoreRecord before) {
            this.topic = topic;
            this.kind = data.kind();
            this.format = new RowFormat(kind);
            this.hasHeaders = hasHeaders;
            this.old = before == null ? RecordedSerdes.UNKNOWN : before.serdes();
            this.accepted = new HashSet<>(old.accepted().orElse(Set.of()));
            data.parts().forEach((part, serdes) -> {
                Serde<?> keys = serdes.keys() == null ? defaultKeys.get() : serdes.keys();
                int window = keys == null ? 0 : WindowSuffix.of(keys.serializer());
                windowBytes.put(RecordedSerdes.windowField(kind == RowKind.SINKS ? part : HeldData.WHOLE), window);
                if (keys != null && window > 0 && kind.pendingWork().isEmpty()) {
                    windowedKeys = new StoredSerde<>(keys, topic, hasHeaders);
                }
                // A windowed key is read in the store of its aggregation.
                add(window == 0 ? keys : null, true, part, format.keyTopic(applicationId, topic, part));
                add(
                        serdes.values() == null ? defaultValues.get() : serdes.values(),
                        false,
                        part,
                        format.valueTopic(applicationId, topic, part, data.aggregation()));
            });
        }

        private void add(@Nullable Serde<?> serde, boolean isKey, String part, String serdeTopic) {
            if (serde != null) {
                String field = isKey ? RecordedSerdes.keyField(kind, part) : RecordedSerdes.valueField(part);
                types.put(field, StoredSerde.typeOf(serde));
                sides.put(
                        field,
                        new Side<>(
                                new StoredSerde<>(serde, serdeTopic, hasHeaders || format.passesHeaders()),
                                isKey,
                                part,
                                !isAnyBytes(old.type(field))));
            }
        }

        Sampled sample(boolean exists, Supplier<Sampled> reading) {
            boolean isUnchanged = !types.containsValue("") && (old.accepted().isEmpty() || types.equals(old.types()));
            return exists && (windowedKeys != null || (!isUnchanged && !sides.isEmpty()))
                    ? sampled.computeIfAbsent(topic, any -> reading.get())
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
            var reads = new TrialReads(classifier.get(), outage);
            boolean hasRows = false;
            for (Row row : rows) {
                LogRecord record = row.record();
                Side<?> keys = sides.get(RecordedSerdes.keyField(kind, format.partOf(record)));
                Side<?> values = sides.get(RecordedSerdes.valueField(format.partOf(record)));
                byte[] key = format.keyOf(record);
                if (keys != null && key != null) {
                    reads.read(keys, key, format.keyHeadersOf(record));
                }
                for (HeldValue value : format.valuesOf(record)) {
                    hasRows = true;
                    if (values != null && value.bytes() != null) {
                        reads.read(values, value.bytes(), value.headers());
                    }
                }
            }
            return new Sampled(
                    hasRows,
                    Lists.reverse(rows).stream().limit(StoredKeys.MAX_ROWS).toList(),
                    reads);
        }

        private boolean isRefused(Sampled found) {
            return !changedTypes(found).isEmpty()
                    || found.reads.findings().stream()
                            .anyMatch(finding -> finding.verdict() == Verdict.INCOMPATIBLE && isNew(finding));
        }

        /** Earlier releases recorded only the subject. */
        private boolean isNew(Finding finding) {
            return Collections.disjoint(
                    old.accepted().orElse(Set.of()), List.of(idOf(finding), idOf(finding.subject())));
        }

        Result judge(Sampled found, boolean refuses) {
            List<String> conflicts = changedTypes(found);
            List<String> warnings = new ArrayList<>();
            List<Finding> findings = found.reads.findings();
            if (found.reads.isComplete()) {
                accepted.removeAll(Set.of(idOf("keys"), idOf("values")));
                // These name no field, so an old one could hide the next.
                accepted.removeIf(id -> findings.isEmpty() && id.startsWith(OF_CHANGE));
            }
            for (Finding finding : findings) {
                // A record of a topic that cannot be read may be the only one, and goes to the deserialization handler.
                if (finding.verdict() == Verdict.CANNOT_TELL || (kind.isTopic() && found.reads.isFailure(finding))) {
                    warnings.add(finding.text());
                } else if (accepted.add(idOf(finding)) && isNew(finding)) {
                    (finding.verdict() == Verdict.INCOMPATIBLE && refuses ? conflicts : warnings).add(finding.text());
                }
            }
            return new Result(
                    new RecordedSerdes(types, windowBytes, hasHeaders, Optional.of(accepted)),
                    conflicts.stream().reduce((first, next) -> first + ". Also, " + next),
                    warnings);
        }

        private List<String> changedTypes(Sampled found) {
            List<String> changes = new ArrayList<>();
            boolean isEmpty = kind.pendingWork().isPresent() && !topic.isEmpty() && !found.hasRows;
            types.forEach((field, now) -> {
                String before = old.type(field);
                if (!isEmpty
                        && !before.equals(now)
                        && !TEXT_TYPES.containsAll(List.of(before, now))
                        && !isAnyBytes(before)
                        && !isAnyBytes(now)) {
                    changes.add("its " + requireNonNull(sides.get(field)).name() + "s were written as " + before
                            + " and would be read as " + now
                            + ". Keep the former serde, or convert them in a savepoint");
                }
            });
            return changes;
        }

        private static boolean isAnyBytes(String type) {
            return type.isEmpty() || type.startsWith("Byte");
        }
    }
}
