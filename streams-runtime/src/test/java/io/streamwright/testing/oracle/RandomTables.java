package io.streamwright.testing.oracle;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.CogroupedKStream;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueStore;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.Join;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** Adds random table operators to a topology, each with the rows that it must end with. */
final class RandomTables {
    private final Dice dice;
    private final RandomStreams streams;
    private final WindowShape windows;
    private final List<String> listing;
    private final List<Node> nodes = new ArrayList<>();
    private int delays;

    /** The promises of a table, the weakest first. */
    enum Kind {
        UNWINDOWED,
        /** Has windows as keys, but a row can change at any time. */
        NEVER_CLOSING,
        CLOSING,
        /** Emits at most one value per window. */
        FINAL
    }

    record Node(String name, KTable<Object, Long> table, Map<RowKey, Long> expected, Kind kind) {}

    RandomTables(Dice dice, Workload workload, StreamsBuilder builder, RandomStreams streams, List<String> listing) {
        this.dice = dice;
        this.streams = streams;
        this.listing = listing;
        this.windows = WindowShape.draw(dice);
        for (String topic : Workload.TABLES) {
            boolean nonce = dice.oneIn(3);
            add(
                    "source, nonce=" + nonce,
                    builder.table(
                            topic, Consumed.with(Serdes.String(), nonce ? UserCode.longsWithNonce() : Serdes.Long())),
                    Batch.latest(workload.of(topic)),
                    Kind.UNWINDOWED);
        }
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Returns an upper bound for the operators on one path that hold results until stream time advances. */
    int delays() {
        return delays;
    }

    static RowKey keyOf(Object key) {
        return key instanceof Windowed<?> windowed
                ? new RowKey(
                        (String) windowed.key(),
                        windowed.window().start(),
                        windowed.window().end())
                : new RowKey((String) key);
    }

    /** Aggregates a stream, or two in a cogroup, into a mutable sum. */
    void aggregate(boolean prefersWindows) {
        RandomStreams.Node one = dice.pickRecent(streams.nodes());
        boolean cogroups = dice.oneIn(5);
        RandomStreams.Node other = cogroups ? dice.pick(streams.nodes()) : one;
        List<Event> events = cogroups
                ? Stream.concat(one.expected().stream(), other.expected().stream())
                        .toList()
                : one.expected();
        KGroupedStream<String, Long> grouped = one.stream().groupByKey();
        CogroupedKStream<String, AtomicLong> both = grouped.<AtomicLong>cogroup(UserCode::add)
                .cogroup(other.stream().groupByKey(), UserCode::add);
        boolean cached = !dice.oneIn(3);
        String text = "sum of " + one.name() + (cogroups ? " and " + other.name() : "") + ", cached=" + cached;
        if (!prefersWindows || !streams.areOnTime(one, other)) {
            KTable<String, AtomicLong> sums = cogroups
                    ? both.aggregate(AtomicLong::new, WindowShape.store(cached))
                    : grouped.aggregate(AtomicLong::new, UserCode::add, WindowShape.store(cached));
            add(
                    text,
                    sums.mapValues(AtomicLong::get),
                    Batch.sum(events, event -> Stream.of(new RowKey(event.key()))),
                    Kind.UNWINDOWED);
            return;
        }
        Duration grace = streams.grace();
        boolean onClose = !cogroups && dice.oneIn(3);
        delays += onClose ? 1 : 0;
        KTable<Windowed<String>, AtomicLong> sums = cogroups
                ? windows.sum(both, grace, cached)
                : windows.sum(
                        grouped, grace, onClose ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate(), cached);
        add(
                text + ", " + windows + ", grace=" + grace.toMillis(),
                sums.mapValues(AtomicLong::get),
                windows.sum(events),
                onClose ? Kind.FINAL : Kind.CLOSING);
    }

    /** Suppresses about half of the windowed tables until their windows close. */
    void addFinalResults() {
        List<Node> chosen = nodes.stream()
                .filter(node -> node.kind == Kind.CLOSING && dice.oneIn(2))
                .toList();
        chosen.forEach(this::suppressUntilClosed);
        delays += chosen.isEmpty() ? 0 : 1;
    }

    void grow(boolean prefersWindows) {
        List<Node> windowed =
                nodes.stream().filter(node -> node.kind != Kind.UNWINDOWED).toList();
        Node from = dice.pickRecent(prefersWindows && !windowed.isEmpty() ? windowed : nodes);
        switch (dice.between(0, 11)) {
            case 0 -> filter(from);
            case 1 -> mapValues(from);
            case 2 ->
                add(
                        "toStream, toTable of " + from.name,
                        from.table.toStream().toTable(store()),
                        from.expected,
                        from.kind);
            case 3, 4, 5 -> suppress(from);
            case 6 -> regroup(from);
            case 7 -> joinByForeignKey(from, pick(false));
            default -> join(from, pick(from.kind != Kind.UNWINDOWED));
        }
    }

    private Node pick(boolean windowed) {
        return dice.pick(nodes.stream()
                .filter(node -> (node.kind != Kind.UNWINDOWED) == windowed)
                .toList());
    }

    private void filter(Node from) {
        add(
                "filter of " + from.name,
                from.table.filter((key, value) -> UserCode.accepts(keyOf(key).name(), value), store()),
                Batch.map(from.expected, (key, value) -> UserCode.accepts(key.name(), value) ? value : null),
                from.kind);
    }

    private void mapValues(Node from) {
        add(
                "mapValues of " + from.name,
                from.table.mapValues(UserCode::map, store()),
                Batch.map(from.expected, (key, value) -> UserCode.map(value)),
                from.kind);
    }

    @SuppressWarnings("unchecked") // the kind says that the keys are windowed
    private void suppressUntilClosed(Node from) {
        Suppressed<?> untilClosed = Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded());
        add(
                "untilWindowCloses of " + from.name,
                from.table.suppress((Suppressed<Object>) untilClosed),
                from.expected,
                Kind.FINAL);
    }

    private void suppress(Node from) {
        delays++;
        if (from.kind.compareTo(Kind.CLOSING) >= 0 && !dice.oneIn(4)) {
            suppressUntilClosed(from);
        } else {
            int waitMs = dice.between(0, 20);
            int maxRecords = dice.pick(List.of(2, 1000));
            add(
                    "untilTimeLimit(" + waitMs + ", " + maxRecords + " records) of " + from.name,
                    from.table.suppress(Suppressed.untilTimeLimit(
                            Duration.ofMillis(waitMs), Suppressed.BufferConfig.maxRecords(maxRecords))),
                    from.expected,
                    from.kind);
        }
    }

    /** Shows wrong old values. Emptied groups are filtered out, because they depend on intermediate updates. */
    private void regroup(Node from) {
        KTable<String, Long> sums = from.table
                .groupBy(
                        (key, value) -> KeyValue.pair(UserCode.rekey(keyOf(key).name(), value), value),
                        Grouped.with(Serdes.String(), Serdes.Long()))
                .aggregate(AtomicLong::new, UserCode::add, UserCode::subtract, WindowShape.store(dice.oneIn(2)))
                .mapValues(AtomicLong::get)
                .filter((key, sum) -> sum != 0);
        Map<RowKey, Long> expected = new HashMap<>();
        from.expected.forEach(
                (key, value) -> expected.merge(new RowKey(UserCode.rekey(key.name(), value)), value, Long::sum));
        add("groupBy, sum of " + from.name, sums, expected, Kind.UNWINDOWED);
    }

    private void joinByForeignKey(Node left, Node right) {
        Join type = dice.pick(List.of(Join.INNER, Join.LEFT));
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
                weakest(left.kind, Kind.NEVER_CLOSING));
    }

    private static String foreignKey(RowKey key, long value) {
        return UserCode.accepts(key.name(), value) ? UserCode.rekey(key.name(), value) : null;
    }

    private void join(Node left, Node right) {
        Join type = dice.pick(List.of(Join.values()));
        boolean stored = dice.oneIn(3);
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
                weakest(left.kind, right.kind, type == Join.INNER ? Kind.FINAL : Kind.CLOSING));
        if (dice.oneIn(4)) {
            regroup(nodes.get(nodes.size() - 1));
        }
    }

    private static Kind weakest(Kind... kinds) {
        return Collections.min(List.of(kinds));
    }

    /** Most operators keep a store only if it has a name. */
    private Materialized<Object, Long, KeyValueStore<Bytes, byte[]>> store() {
        boolean named = dice.oneIn(2);
        boolean cached = dice.oneIn(2);
        listing.add("store of table" + nodes.size() + ": named=" + named + ", cached=" + cached);
        Materialized<Object, Long, KeyValueStore<Bytes, byte[]>> store =
                named ? Materialized.as("store" + nodes.size()) : Materialized.with(null, null);
        return cached ? store : store.withCachingDisabled();
    }

    @SuppressWarnings("unchecked") // keys are only read, by keyOf
    private void add(String operator, KTable<?, Long> table, Map<RowKey, Long> expected, Kind kind) {
        Node node = new Node("table" + nodes.size(), (KTable<Object, Long>) table, expected, kind);
        nodes.add(node);
        listing.add(node.name + " = " + operator + " (" + kind + ")");
    }
}
