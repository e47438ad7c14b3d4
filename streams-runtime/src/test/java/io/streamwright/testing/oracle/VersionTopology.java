package io.streamwright.testing.oracle;

import static io.streamwright.testing.oracle.RandomTables.keyOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.TopologyDescription;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.KeyValueMapper;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.state.Stores;
import io.streamwright.testing.oracle.Batch.Join;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Writes a {@link Version} in the DSL. Each table has an output topic of its own. */
final class VersionTopology {
    /** Longer than all input, so that a new operator gets every window. */
    private static final Duration RETENTION = Duration.ofDays(1);

    private static final Serde<Object> KEYS_AS_TEXT = Serdes.serdeFrom(
            (topic, key) -> keyOf(key).toString().getBytes(UTF_8), (topic, bytes) -> new String(bytes, UTF_8));

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Map<String, KTable<Object, Long>> tables = new HashMap<>();
    private final Map<String, KGroupedTable<String, Long>> groupings = new HashMap<>();
    private final KStream<String, Long> stream;
    private final KStream<String, Long> neverSkipped;
    private final boolean skips;
    private final boolean readsCounts;
    private final Set<String> peeked;
    private final Bugs bugs;
    private final BaseTables bases;
    private final Runnable eachRow;

    private VersionTopology(Version version, Choices choices, BaseTables bases, Bugs bugs, Runnable eachRow) {
        this.peeked = version.peeked();
        this.readsCounts = choices.has(Feature.COUNT_READERS);
        this.eachRow = eachRow;
        this.bases = bases;
        this.bugs = bugs;
        if (Bystanders.areNeeded(choices)) {
            Bystanders.addTo(builder);
        }
        KStream<String, Long> source = builder.stream(BaseTables.STREAM);
        skips = choices.has(Feature.SKIPS);
        stream = skips ? source.peek((key, value) -> bugs.pass(BaseTables.STREAM, value)) : source;
        neverSkipped = skips ? stream.filter((key, value) -> !Bugs.isUnusual(value)) : stream;
    }

    /** Returns a topology whose groupings and foreign-key joins call {@code eachRow}. */
    static Topology of(
            Version version, Choices choices, BaseTables bases, Bugs bugs, Runnable eachRow, Properties settings) {
        var topology = new VersionTopology(version, choices, bases, bugs, eachRow);
        version.views().forEach(view -> topology.add(view, version));
        for (View view : Lookups.tablesOf(version, choices)) {
            Lookups.addTo(topology.builder, view, topology.tables.get(view.name()));
        }
        return topology.builder.build(settings);
    }

    /** Returns the stores of the last processor before a table's output that has any, as {@code describe()} shows them to a user. */
    static Set<String> storesOf(View view, TopologyDescription description) {
        return description.subtopologies().stream()
                .flatMap(part -> part.nodes().stream())
                .filter(node -> node instanceof TopologyDescription.Sink sink
                        && view.output().equals(sink.topic()))
                .flatMap(VersionTopology::nearestStores)
                .collect(Collectors.toSet());
    }

    private static Stream<String> nearestStores(TopologyDescription.Node node) {
        return node instanceof TopologyDescription.Processor processor
                        && !processor.stores().isEmpty()
                ? processor.stores().stream()
                : node.predecessors().stream().flatMap(VersionTopology::nearestStores);
    }

    @SuppressWarnings("unchecked") // keys are only read, by keyOf
    private void add(View view, Version version) {
        var table = (KTable<Object, Long>) define(view);
        tables.put(view.name(), table);
        KTable<Object, Long> shown = version.filtered().contains(view.name())
                ? table.filter((key, value) -> version.shows(view, keyOf(key).name(), value))
                : table;
        if (view.mapsItsOutput()) {
            shown.toStream((key, value) -> keyOf(key).toString())
                    .to(view.output(), Produced.with(Serdes.String(), Serdes.Long()));
        } else {
            shown.toStream().to(view.output(), Produced.with(KEYS_AS_TEXT, Serdes.Long()));
        }
        if (bases.isWritten(view)) {
            stream.process(() -> new RowWriter(view), view.store()).to(BaseTables.WRITES);
        }
    }

    private KTable<?, Long> define(View view) {
        KTable<Object, Long> left = tables.get(Iterables.getFirst(view.inputs(), ""));
        KTable<Object, Long> right = tables.get(Iterables.getLast(view.inputs(), ""));
        long shift = bases.shiftOf(view);
        if (left != null && peeked.contains(view.name())) {
            left.toStream().peek((key, value) -> {});
        }
        return switch (view.operator()) {
            case SOURCE ->
                view.isStored()
                        ? builder.table(view.name(), failing(view), store(view))
                        : builder.table(view.name(), failing(view));
            case VERSIONED_SOURCE ->
                builder.table(
                        view.name(),
                        Materialized.<String, Long>as(
                                Stores.persistentVersionedKeyValueStore(view.store(), RETENTION)));
            case TO_TABLE ->
                stepBefore(view, builder.stream(view.name(), failing(view))).toTable(store(view));
            case STREAM_SUM -> streamOf(view).groupByKey().reduce(Long::sum, store(view));
            case WINDOWED_SUM -> sumInWindows(view);
            case FILTER ->
                left.filter((key, value) -> UserCode.accepts(keyOf(key).name(), value), store(view));
            case MAP ->
                left.mapValues(
                        value -> UserCode.map(bugs.pass("mapper of " + view.name(), value) + shift), store(view));
            case TRANSFORM ->
                view.isStored()
                        ? left.transformValues(UserCode.Identity::new, store(view))
                        : left.transformValues(UserCode.Identity::new);
            case SUPPRESS ->
                left.suppress(Suppressed.untilTimeLimit(
                                Duration.ofMillis(view.variant() % 3 * 5L), Suppressed.BufferConfig.unbounded())
                        .withName(view.name()));
            case SUM ->
                grouping(view, left)
                        .aggregate(
                                () -> 0L,
                                (key, value, sum) ->
                                        nullIfZero(sum + bugs.pass("adder of " + view.name(), value) * view.factor()),
                                (key, value, sum) -> nullIfZero(sum - value * view.factor()),
                                store(view));
            case COUNT -> read(grouping(view, left).count(store(view))).filter((key, count) -> count != 0);
            case JOIN -> join(view, left, right);
            case FOREIGN_KEY_JOIN -> joinByForeignKey(view, left, right);
        };
    }

    /** An addition can empty a group too, if it is replayed after its subtraction. */
    private static Long nullIfZero(long sum) {
        return sum == 0 ? null : sum;
    }

    private Consumed<String, Long> failing(View source) {
        TimestampExtractor picky = (record, partitionTime) -> {
            bugs.pass("reading of " + source.name(), (Long) record.value());
            return record.timestamp();
        };
        return skips && source.variant() % 3 == 0 ? Consumed.with(picky) : Consumed.with(null, null);
    }

    private KStream<String, Long> streamOf(View view) {
        return stepBefore(view, BaseTables.takesReplays(view) ? stream : neverSkipped);
    }

    private KStream<String, Long> stepBefore(View view, KStream<String, Long> input) {
        return peeked.contains(view.name()) ? input.peek((key, value) -> {}) : input;
    }

    private KTable<String, Long> read(KTable<String, Long> counts) {
        if (readsCounts) {
            counts.toStream().foreach((key, count) -> Objects.requireNonNull(count, "a count"));
        }
        return counts;
    }

    private KTable<?, Long> sumInWindows(View view) {
        KGroupedStream<String, Long> grouped = streamOf(view).groupByKey(Grouped.keySerde(Serdes.String()));
        Duration size = Duration.ofMillis(bases.windows().sizeMs());
        return bases.windows().kind() == WindowShape.Kind.SESSION
                ? grouped.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(size))
                        .reduce(Long::sum, retained(store(view)))
                : grouped.windowedBy(bases.windows().fixed(Duration.ZERO)).reduce(Long::sum, retained(store(view)));
    }

    private static <S extends StateStore> Materialized<String, Long, S> retained(Materialized<String, Long, S> store) {
        return store.withRetention(RETENTION);
    }

    private KGroupedTable<String, Long> grouping(View view, KTable<Object, Long> table) {
        KeyValueMapper<Object, Long, KeyValue<String, Long>> groups = (key, value) -> {
            eachRow.run();
            return KeyValue.pair(view.select(keyOf(key), bugs.pass("selector of " + view.inputs(), value)), value);
        };
        if (view.changesKeys() && view.keepsTopics()) {
            return table.groupBy(groups, Grouped.as(view.name() + "-own-groups"));
        }
        return view.keepsTopics()
                ? groupings.computeIfAbsent(
                        view.inputs().get(0), input -> table.groupBy(groups, Grouped.as(input + "-groups")))
                : table.groupBy(groups);
    }

    private static KTable<Object, Long> join(View view, KTable<Object, Long> left, KTable<Object, Long> right) {
        return switch (view.join()) {
            case INNER ->
                view.isStored() ? left.join(right, UserCode::join, store(view)) : left.join(right, UserCode::join);
            case LEFT ->
                view.isStored()
                        ? left.leftJoin(right, UserCode::join, store(view))
                        : left.leftJoin(right, UserCode::join);
            case OUTER ->
                view.isStored()
                        ? left.outerJoin(right, UserCode::join, store(view))
                        : left.outerJoin(right, UserCode::join);
        };
    }

    private KTable<Object, Long> joinByForeignKey(View view, KTable<Object, Long> left, KTable<Object, Long> right) {
        BiFunction<Object, Long, Object> reference = (key, value) -> {
            eachRow.run();
            return view.foreignKey(keyOf(key), bugs.pass("extractor of " + view.name(), value));
        };
        ValueJoiner<Long, Long, Long> joiner =
                (one, other) -> UserCode.join(one, bugs.pass("joiner of " + view.name(), other));
        TableJoined<Object, Object> name = TableJoined.as((view.keepsTopics() ? view.name() : view.store()) + "-join");
        return view.join() == Join.INNER
                ? left.join(right, reference, joiner, name, store(view))
                : left.leftJoin(right, reference, joiner, name, store(view));
    }

    /** A store without a name exists only where an operator needs it. */
    private static <K, S extends StateStore> Materialized<K, Long, S> store(View view) {
        Materialized<K, Long, S> store =
                view.isStored() ? Materialized.as(view.store()) : Materialized.with(null, null);
        return view.isCached() ? store : store.withCachingDisabled();
    }
}
