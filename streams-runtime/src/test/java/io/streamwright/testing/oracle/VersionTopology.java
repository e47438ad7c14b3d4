package io.streamwright.testing.oracle;

import static io.streamwright.testing.oracle.RandomTables.keyOf;

import com.google.common.collect.Iterables;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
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
import io.streamwright.processor.StateStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.oracle.Batch.Join;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiFunction;
import org.apache.kafka.common.serialization.Serdes;

/** Writes a {@link Version} in the DSL. Each table has an output topic of its own. */
final class VersionTopology {
    /** Longer than all input, so that a new operator gets every window. */
    private static final Duration RETENTION = Duration.ofDays(1);

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Map<String, KTable<Object, Long>> tables = new HashMap<>();
    private final Map<String, KGroupedTable<String, Long>> groupings = new HashMap<>();
    private final KStream<String, Long> stream;
    private final BaseTables bases;
    private final Runnable eachRow;

    private VersionTopology(Choices choices, BaseTables bases, Runnable eachRow) {
        this.eachRow = eachRow;
        this.bases = bases;
        if (Bystanders.areNeeded(choices)) {
            Bystanders.addTo(builder);
        }
        stream = builder.stream(BaseTables.STREAM);
    }

    /** Returns a topology whose groupings and foreign-key joins call {@code eachRow}. */
    static Topology of(Version version, Choices choices, BaseTables bases, Runnable eachRow, Properties settings) {
        var topology = new VersionTopology(choices, bases, eachRow);
        version.views().forEach(topology::add);
        return topology.builder.build(settings);
    }

    @SuppressWarnings("unchecked") // keys are only read, by keyOf
    private void add(View view) {
        var table = (KTable<Object, Long>) define(view);
        tables.put(view.name(), table);
        table.toStream((key, value) -> keyOf(key).toString())
                .to(view.output(), Produced.with(Serdes.String(), Serdes.Long()));
        if (bases.isWritten(view)) {
            stream.process(() -> new RowWriter(view), view.store()).to(BaseTables.WRITES);
        }
    }

    private KTable<?, Long> define(View view) {
        KTable<Object, Long> left = tables.get(Iterables.getFirst(view.inputs(), ""));
        KTable<Object, Long> right = tables.get(Iterables.getLast(view.inputs(), ""));
        return switch (view.operator()) {
            case SOURCE -> view.isStored() ? builder.table(view.name(), store(view)) : builder.table(view.name());
            case VERSIONED_SOURCE ->
                builder.table(
                        view.name(),
                        Materialized.<String, Long>as(
                                Stores.persistentVersionedKeyValueStore(view.store(), RETENTION)));
            case STREAM_SUM -> stream.groupByKey().reduce(Long::sum, store(view));
            case WINDOWED_SUM -> sumInWindows(view);
            case FILTER ->
                left.filter((key, value) -> UserCode.accepts(keyOf(key).name(), value), store(view));
            case MAP -> left.mapValues(UserCode::map, store(view));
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
                                (key, value, sum) -> sum + value * view.factor(),
                                (key, value, sum) -> sum == value * view.factor() ? null : sum - value * view.factor(),
                                store(view));
            case COUNT -> grouping(view, left).count(store(view)).filter((key, count) -> count != 0);
            case JOIN -> join(view, left, right);
            case FOREIGN_KEY_JOIN -> joinByForeignKey(view, left, right);
        };
    }

    private KTable<?, Long> sumInWindows(View view) {
        KGroupedStream<String, Long> grouped = stream.groupByKey(Grouped.keySerde(Serdes.String()));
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
            return KeyValue.pair(UserCode.rekey(keyOf(key).name(), value), value);
        };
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
            return View.foreignKey(keyOf(key), value);
        };
        TableJoined<Object, Object> name = TableJoined.as((view.keepsTopics() ? view.name() : view.store()) + "-join");
        return view.join() == Join.INNER
                ? left.join(right, reference, UserCode::join, name, store(view))
                : left.leftJoin(right, reference, UserCode::join, name, store(view));
    }

    /** A store without a name exists only where an operator needs it. */
    private static <K, S extends StateStore> Materialized<K, Long, S> store(View view) {
        Materialized<K, Long, S> store =
                view.isStored() ? Materialized.as(view.store()) : Materialized.with(null, null);
        return view.isCached() ? store : store.withCachingDisabled();
    }
}
