package io.streamwright.testing.oracle;

import io.streamwright.KeyValue;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.CogroupedKStream;
import io.streamwright.kstream.CombinableAggregator;
import io.streamwright.kstream.CombinableReducer;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Reducer;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueStore;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.Join;
import io.streamwright.testing.oracle.Batch.RowKey;
import io.streamwright.testing.oracle.Lineage.Trait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Adds random table operators to a topology, each with the rows that it must end with. */
final class RandomTables {
    private final Draft draft;
    private final RandomStreams streams;
    private final WindowShape windows;
    private final List<Node> nodes = new ArrayList<>();

    /** The promises of a table, the weakest first. */
    enum Kind {
        UNWINDOWED,
        /** Has windows as keys, but a row can change at any time. */
        NEVER_CLOSING,
        CLOSING,
        /** Emits at most one value per window. */
        FINAL
    }

    /** A table; {@code timestamps} has those of its final rows, or is null if they depend on the order of updates. */
    record Node(
            String name,
            KTable<Object, Long> table,
            Map<RowKey, Long> expected,
            Kind kind,
            Lineage lineage,
            @Nullable Map<RowKey, Long> timestamps) {}

    RandomTables(Draft draft, RandomStreams streams, WindowShape windows) {
        this.draft = draft;
        this.streams = streams;
        this.windows = windows;
    }

    List<Node> nodes() {
        return nodes;
    }

    static RowKey keyOf(Object key) {
        return key instanceof Windowed<?> windowed
                ? new RowKey(
                        keyOf(windowed.key()).toString(),
                        windowed.window().start(),
                        windowed.window().end())
                : new RowKey((String) key);
    }

    private Dice dice() {
        return draft.dice();
    }

    /** Behind a cache, the update would fail and not the record. */
    private Materialized<String, Long, KeyValueStore<Bytes, byte[]>> sourceStore() {
        Materialized<String, Long, KeyValueStore<Bytes, byte[]>> store = Materialized.with(null, null);
        return draft.failures().areOn() ? store.withCachingDisabled() : store;
    }

    /** Returns final results of which some fail. Nothing may join them, since their store keeps those rows. */
    Optional<Node> gateWindows(RandomStreams.Node from) {
        if (!draft.isOnTime(from.lineage())) {
            return Optional.empty();
        }
        draft.addWindow(from.lineage());
        draft.addDelay();
        boolean suppresses = dice().oneIn(2);
        KTable<Windowed<String>, AtomicLong> sums = windows.sum(
                from.stream().groupByKey(Grouped.keySerde(draft.strings())),
                streams.grace(),
                suppresses ? EmitStrategy.onWindowUpdate() : EmitStrategy.onWindowClose(),
                dice().oneIn(2));
        KTable<Windowed<String>, Long> finals = (suppresses
                        ? sums.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                        : sums)
                .mapValues(AtomicLong::get);
        Map<RowKey, Long> all = windows.sum(from.expected());
        draft.failures().gate(finals, all);
        return Optional.of(node(
                "gate behind the sum of " + from.name() + ", " + windows + ", suppressed=" + suppresses,
                finals,
                Batch.map(all, (key, sum) -> FailingRecords.passesGates(key.name(), sum) ? sum : null),
                Kind.FINAL,
                from.lineage().held(),
                null));
    }

    /** Returns a sum of a source, which depends on neither order nor time, directly or behind a gate. */
    Node total(String topic, boolean hasGate) {
        KStream<String, Long> stream = hasGate ? streams.source(topic).repartition() : streams.source(topic);
        List<Event> events = hasGate
                ? draft.failures()
                        .gate(stream, draft.workload().of(topic), "input")
                        .toList()
                : draft.workload().of(topic);
        Node total = node(
                "total of " + topic + ", gate=" + hasGate,
                stream.groupByKey().reduce(Long::sum),
                Batch.sum(events, event -> Stream.of(new RowKey(event.key()))),
                Kind.UNWINDOWED,
                Lineage.ofSource(topic),
                null);
        draft.failures().expectAfterReplay(total.name, draft.workload().withBad(topic));
        return total;
    }

    void addSource(String topic) {
        boolean nonce = dice().oneIn(3);
        KTable<String, Long> source = draft.builder()
                .table(
                        topic,
                        Consumed.with(
                                draft.strings(),
                                nonce ? draft.registry().before(UserCode.longsWithNonce()) : draft.longs()),
                        sourceStore());
        draft.failures().behindSource(source::toStream, draft.workload().withBad(topic));
        add(
                "source, nonce=" + nonce,
                source,
                Batch.latest(draft.workload().of(topic)),
                Kind.UNWINDOWED,
                Lineage.ofSource(topic),
                null);
    }

    /** Aggregates a stream, or two in a cogroup, into a mutable sum. */
    void aggregate(RandomStreams.Node one, boolean prefersWindows) {
        if (draft.has(Feature.COMBINING) && (!prefersWindows || windows.isTumblingOrHopping()) && !dice().oneIn(4)) {
            combine(one, prefersWindows);
            return;
        }
        boolean cogroups = dice().oneIn(5);
        RandomStreams.Node other = cogroups ? dice().pickByName(streams.nodes(), RandomStreams.Node::name) : one;
        Lineage lineage = RandomStreams.combined(one, other);
        List<Event> events = cogroups
                ? Stream.concat(one.expected().stream(), other.expected().stream())
                        .toList()
                : one.expected();
        KGroupedStream<String, Long> grouped = one.stream().groupByKey(Grouped.keySerde(draft.strings()));
        CogroupedKStream<String, AtomicLong> both = grouped.<AtomicLong>cogroup(UserCode::add)
                .cogroup(other.stream().groupByKey(Grouped.keySerde(draft.strings())), UserCode::add);
        boolean cached = !dice().oneIn(3);
        String text = "sum of " + one.name() + (cogroups ? " and " + other.name() : "") + ", cached=" + cached;
        if (!prefersWindows || !draft.isOnTime(lineage)) {
            KTable<String, AtomicLong> sums = cogroups
                    ? both.aggregate(AtomicLong::new, windows.store(cached))
                    : grouped.aggregate(AtomicLong::new, UserCode::add, windows.store(cached));
            add(
                    text,
                    sums.mapValues(AtomicLong::get),
                    Batch.sum(events, event -> Stream.of(new RowKey(event.key()))),
                    Kind.UNWINDOWED,
                    lineage,
                    null);
            return;
        }
        lineage = cogroups ? lineage.with(Trait.MERGED) : lineage;
        draft.addWindow(lineage);
        Duration grace = streams.grace();
        boolean onClose = !cogroups && dice().oneIn(3);
        if (onClose) {
            draft.addDelay();
        }
        KTable<Windowed<String>, AtomicLong> sums = cogroups
                ? windows.sum(both, grace, cached)
                : windows.sum(
                        grouped, grace, onClose ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate(), cached);
        add(
                text + ", " + windows + ", grace=" + grace.toMillis(),
                sums.mapValues(AtomicLong::get),
                windows.sum(events),
                onClose ? Kind.FINAL : Kind.CLOSING,
                onClose ? lineage.held() : lineage,
                lineage.is(Trait.SHIFTED) ? null : windows.newestTimestamps(events));
    }

    /** Repartitions a stream, and begins to aggregate it before that. */
    private void combine(RandomStreams.Node from, boolean prefersWindows) {
        KGroupedStream<String, Long> grouped =
                from.stream().groupBy((key, value) -> key, Grouped.with(draft.strings(), draft.longs()));
        Lineage lineage = from.lineage().rekeyed();
        String function = dice().pick(List.of("count", "reduce", "aggregate"));
        List<Event> events = from.expected().stream()
                .map(event -> function.equals("count") ? new Event(event.key(), 1L, event.timestamp()) : event)
                .toList();
        Reducer<Long> reducer = CombinableReducer.of(Long::sum);
        Aggregator<Object, Long, AtomicLong> aggregator = CombinableAggregator.of(UserCode::add, UserCode::merge);
        boolean cached = dice().oneIn(2);
        String text = "combined " + function + " of " + from.name() + ", cached=" + cached;
        if (!prefersWindows || !draft.isOnTime(lineage)) {
            KTable<String, Long> sums = switch (function) {
                case "count" -> grouped.count();
                case "reduce" -> grouped.reduce(reducer);
                default ->
                    grouped.aggregate(AtomicLong::new, aggregator, windows.store(cached))
                            .mapValues(AtomicLong::get);
            };
            add(
                    text,
                    sums,
                    Batch.sum(events, event -> Stream.of(new RowKey(event.key()))),
                    Kind.UNWINDOWED,
                    lineage,
                    null);
            return;
        }

        draft.addWindow(lineage);
        Duration grace = streams.grace();
        boolean onClose = dice().oneIn(3);
        if (onClose) {
            draft.addDelay();
        }
        TimeWindowedKStream<String, Long> windowed = grouped.windowedBy(windows.fixed(grace))
                .emitStrategy(onClose ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate());
        KTable<Windowed<String>, Long> sums = switch (function) {
            case "count" -> windowed.count();
            case "reduce" -> windowed.reduce(reducer);
            default ->
                windowed.aggregate(AtomicLong::new, aggregator, windows.store(cached))
                        .mapValues(AtomicLong::get);
        };
        add(
                text + ", " + windows + ", grace=" + grace.toMillis(),
                sums,
                windows.sum(events),
                onClose ? Kind.FINAL : Kind.CLOSING,
                onClose ? lineage.held() : lineage,
                lineage.is(Trait.SHIFTED) ? null : windows.newestTimestamps(events));
    }

    /** Suppresses about half of the windowed tables until their windows close. */
    void addFinalResults(List<Node> candidates) {
        for (Node node : List.copyOf(candidates)) {
            if (node.kind == Kind.CLOSING) {
                draft.step(node.name + "f", () -> {
                    if (dice().oneIn(2)) {
                        suppressUntilClosed(node);
                    }
                });
            }
        }
        draft.addDelay();
    }

    /** Turns the final results of some table into a stream, with the keys of its input. */
    void streamFinalResults() {
        pickFinalResults()
                .ifPresent(from -> streams.add(
                        "stream of " + from.name + ", rekeyed",
                        resultsOf(from)
                                .selectKey((key, value) -> keyOf(key).name())
                                .repartition(Repartitioned.with(draft.strings(), draft.longs())),
                        eventsOf(from, RowKey::name),
                        from.lineage.rekeyed(),
                        0));
    }

    /** Aggregates the final results of some table by their own keys, which needs no repartition. */
    Optional<Node> aggregateFinalResults() {
        return pickFinalResults()
                .filter(from -> draft.isOnTime(from.lineage) && windows.kind() != WindowShape.Kind.UNEVEN)
                .map(from -> {
                    draft.addWindow(from.lineage);
                    Duration grace = streams.grace();
                    KTable<Windowed<Object>, AtomicLong> sums = windows.sum(
                            resultsOf(from).groupByKey(), grace, EmitStrategy.onWindowClose(), dice().oneIn(2));
                    draft.addDelay();
                    return node(
                            "sum of " + from.name + " by its windows, " + windows + ", grace=" + grace.toMillis(),
                            sums.mapValues(AtomicLong::get),
                            windows.sum(eventsOf(from, RowKey::toString).toList()),
                            Kind.FINAL,
                            from.lineage.held(),
                            null);
                });
    }

    private Optional<Node> pickFinalResults() {
        List<Node> candidates = nodes.stream()
                .filter(node -> node.kind == Kind.FINAL && node.timestamps != null)
                .toList();
        return candidates.isEmpty() ? Optional.empty() : Optional.of(dice().pickRecent(candidates, Node::name));
    }

    private static KStream<Object, Long> resultsOf(Node from) {
        return from.table.toStream().filter((key, value) -> value != null);
    }

    private static Stream<Event> eventsOf(Node from, Function<RowKey, String> key) {
        return from.expected.entrySet().stream()
                .map(row -> new Event(key.apply(row.getKey()), row.getValue(), from.timestamps.get(row.getKey())));
    }

    /** Returns a table all of whose rows expire in the end. */
    Optional<Node> expire(RandomStreams.Node from) {
        if (!draft.keepsUpWithItsTask(from.lineage())) {
            return Optional.empty();
        }
        int timeToLiveMs = draft.workload().disorderMs() + dice().between(1, 30);
        draft.addWindow(from.lineage());
        draft.addDelay();
        return Optional.of(node(
                "table of " + from.name() + " with a time to live of " + timeToLiveMs,
                from.stream().toTable(this.<String>store().withTimeToLive(Duration.ofMillis(timeToLiveMs))),
                Map.of(),
                Kind.UNWINDOWED,
                from.lineage().held(),
                null));
    }

    void grow(boolean prefersWindows) {
        List<Node> windowed =
                nodes.stream().filter(node -> node.kind != Kind.UNWINDOWED).toList();
        if (nodes.isEmpty()) {
            return;
        }
        Node from = dice().pickRecent(prefersWindows && !windowed.isEmpty() ? windowed : nodes, Node::name);
        switch (dice().between(0, 11)) {
            case 0 -> filter(from);
            case 1 -> mapValues(from);
            case 2 ->
                add(
                        "toStream, toTable of " + from.name,
                        from.table.toStream().toTable(store()),
                        from.expected,
                        from.kind,
                        from.lineage,
                        from.timestamps);
            case 3, 4, 5 -> suppress(from);
            case 6 -> regroup(from);
            case 7 -> pick(false).ifPresent(right -> joinByForeignKey(from, right));
            default -> pick(from.kind != Kind.UNWINDOWED).ifPresent(right -> join(from, right));
        }
    }

    private Optional<Node> pick(boolean windowed) {
        List<Node> candidates = nodes.stream()
                .filter(node -> (node.kind != Kind.UNWINDOWED) == windowed)
                .toList();
        return candidates.isEmpty() ? Optional.empty() : Optional.of(dice().pickByName(candidates, Node::name));
    }

    private void filter(Node from) {
        add(
                "filter of " + from.name,
                from.table.filter((key, value) -> UserCode.accepts(keyOf(key).name(), value), store()),
                Batch.map(from.expected, (key, value) -> UserCode.accepts(key.name(), value) ? value : null),
                from.kind,
                from.lineage.with(Trait.TIMING_VARIES),
                null); // a tombstone's timestamp can become that of a join's result
    }

    private void mapValues(Node from) {
        add(
                "mapValues of " + from.name,
                from.table.mapValues(UserCode::map, store()),
                Batch.map(from.expected, (key, value) -> UserCode.map(value)),
                from.kind,
                from.lineage,
                from.timestamps);
    }

    @SuppressWarnings("unchecked") // the kind says that the keys are windowed
    private void suppressUntilClosed(Node from) {
        Suppressed<?> untilClosed = Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded());
        add(
                "untilWindowCloses of " + from.name,
                from.table.suppress((Suppressed<Object>) untilClosed),
                from.expected,
                Kind.FINAL,
                from.lineage.held(),
                from.timestamps);
    }

    private void suppress(Node from) {
        draft.addDelay();
        if (from.kind.compareTo(Kind.CLOSING) >= 0 && !dice().oneIn(4)) {
            suppressUntilClosed(from);
        } else {
            int waitMs = dice().between(0, 20);
            int maxRecords = dice().pick(List.of(2, 1000));
            add(
                    "untilTimeLimit(" + waitMs + ", " + maxRecords + " records) of " + from.name,
                    from.table.suppress(Suppressed.untilTimeLimit(
                            Duration.ofMillis(waitMs), Suppressed.BufferConfig.maxRecords(maxRecords))),
                    from.expected,
                    from.kind,
                    from.lineage.held().with(Trait.TIMING_VARIES),
                    from.timestamps);
        }
    }

    /** Shows wrong old values. Emptied groups are filtered out, because they depend on intermediate updates. */
    private void regroup(Node from) {
        KTable<String, Long> sums = from.table
                .groupBy(
                        (key, value) -> KeyValue.pair(UserCode.rekey(keyOf(key).name(), value), value),
                        Grouped.with(draft.strings(), draft.longs()))
                .aggregate(AtomicLong::new, UserCode::add, UserCode::subtract, windows.store(dice().oneIn(2)))
                .mapValues(AtomicLong::get)
                .filter((key, sum) -> sum != 0);
        Map<RowKey, Long> expected = new HashMap<>();
        from.expected.forEach(
                (key, value) -> expected.merge(new RowKey(UserCode.rekey(key.name(), value)), value, Long::sum));
        add("groupBy, sum of " + from.name, sums, expected, Kind.UNWINDOWED, from.lineage.rekeyed(), null);
    }

    private void joinByForeignKey(Node left, Node right) {
        Join type = dice().pick(List.of(Join.INNER, Join.LEFT));
        BiFunction<Object, Long, Object> reference = (key, value) -> foreignKey(keyOf(key), value);
        KTable<Object, Long> joined = type == Join.INNER
                ? left.table.join(right.table, reference, UserCode::join, store())
                : left.table.leftJoin(right.table, reference, UserCode::join, store());
        Map<RowKey, Long> referred =
                Batch.map(left.expected, (key, value) -> right.expected.get(new RowKey(foreignKey(key, value))));
        add(
                type + " foreign-key join of " + left.name + " and " + right.name,
                joined,
                Batch.join(type, left.expected, referred, UserCode::join),
                weakest(left.kind, Kind.NEVER_CLOSING),
                left.lineage.and(right.lineage),
                null);
    }

    private static String foreignKey(RowKey key, long value) {
        return UserCode.accepts(key.name(), value) ? UserCode.rekey(key.name(), value) : null;
    }

    private void join(Node left, Node right) {
        // A tick is in different windows on a shifted and an unshifted side, so it would not pass an inner join.
        boolean matchesTicks = left.kind == Kind.UNWINDOWED
                || (left.lineage.is(Trait.SHIFTED) == right.lineage.is(Trait.SHIFTED)
                        && left.lineage.is(Trait.BACKDATED) == right.lineage.is(Trait.BACKDATED)
                        && !left.lineage.and(right.lineage).is(Trait.DELAYED));
        Join type = dice().pick(matchesTicks ? List.of(Join.values()) : List.of(Join.LEFT, Join.OUTER));
        boolean stored = dice().oneIn(3);
        KTable<Object, Long> joined = switch (type) {
            case INNER ->
                stored
                        ? left.table.join(right.table, UserCode::join, store())
                        : left.table.join(right.table, UserCode::join);
            case LEFT ->
                stored
                        ? left.table.leftJoin(right.table, UserCode::join, store())
                        : left.table.leftJoin(right.table, UserCode::join);
            case OUTER ->
                stored
                        ? left.table.outerJoin(right.table, UserCode::join, store())
                        : left.table.outerJoin(right.table, UserCode::join);
        };
        add(
                type + " join of " + left.name + " and " + right.name + ", stored=" + stored,
                joined,
                Batch.join(type, left.expected, right.expected, UserCode::join),
                weakest(left.kind, right.kind, type == Join.INNER ? Kind.FINAL : Kind.CLOSING),
                left.lineage.and(right.lineage).with(Trait.MERGED),
                left.timestamps == null || right.timestamps == null
                        ? null
                        : Batch.join(Join.OUTER, left.timestamps, right.timestamps, RandomTables::later));
        if (dice().oneIn(4)) {
            regroup(nodes.getLast());
        }
    }

    private static Long later(@Nullable Long one, @Nullable Long other) {
        return Math.max(one == null ? 0 : one, other == null ? 0 : other);
    }

    private static Kind weakest(Kind... kinds) {
        return Collections.min(List.of(kinds));
    }

    /** Most operators keep a store only if it has a name. */
    private <K> Materialized<K, Long, KeyValueStore<Bytes, byte[]>> store() {
        boolean named = dice().oneIn(2);
        boolean cached = dice().oneIn(2);
        draft.note("store of " + draft.nextName() + ": named=" + named + ", cached=" + cached);
        Materialized<K, Long, KeyValueStore<Bytes, byte[]>> store =
                named ? Materialized.as("store-" + draft.nextName()) : Materialized.with(null, null);
        return cached ? store : store.withCachingDisabled();
    }

    private void add(
            String operator,
            KTable<?, Long> table,
            Map<RowKey, Long> expected,
            Kind kind,
            Lineage lineage,
            @Nullable Map<RowKey, Long> timestamps) {
        nodes.add(node(operator, table, expected, kind, lineage, timestamps));
    }

    @SuppressWarnings("unchecked") // keys are only read, by keyOf
    private Node node(
            String operator,
            KTable<?, Long> table,
            Map<RowKey, Long> expected,
            Kind kind,
            Lineage lineage,
            @Nullable Map<RowKey, Long> timestamps) {
        String name = draft.add(operator + " (" + kind + ")");
        KTable<Object, Long> result = (KTable<Object, Long>) table;
        return draft.addsProcessor(name)
                ? new Node(
                        name,
                        result.transformValues(UserCode.Identity::new),
                        expected,
                        kind,
                        lineage.with(Trait.PROCESSED),
                        timestamps)
                : new Node(name, result, expected, kind, lineage, timestamps);
    }
}
