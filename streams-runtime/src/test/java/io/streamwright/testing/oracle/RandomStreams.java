package io.streamwright.testing.oracle;

import io.streamwright.kstream.Async;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.Join;
import io.streamwright.testing.oracle.Lineage.Trait;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds random stream operators to a topology, each with the records that it must produce. */
final class RandomStreams {
    static final Duration MAX_BACKOFF = Duration.ofMillis(400);

    private static final int MAX_JOINED_RECORDS = 60;
    private static final int SHIFT_MS = 20;
    private static final int FLOOD_RECORDS = 220_000;

    private final Draft draft;
    private final List<Node> nodes = new ArrayList<>();

    private final Map<String, KStream<String, Long>> sources = new HashMap<>();
    private KStream<String, Long> rows;

    /** A stream whose timestamps are {@code shiftMs} lower than those of its sources. */
    record Node(String name, KStream<String, Long> stream, List<Event> expected, Lineage lineage, int shiftMs) {}

    RandomStreams(Draft draft) {
        this.draft = draft;
    }

    List<Node> nodes() {
        return nodes;
    }

    boolean joinsTable() {
        return rows != null;
    }

    Node pickRecent() {
        return draft.dice().pickRecent(nodes, Node::name);
    }

    Node last() {
        return nodes.getLast();
    }

    static Lineage combined(Node one, Node other) {
        if (one.name.equals(other.name)) {
            return one.lineage;
        }
        Lineage both = one.lineage.and(other.lineage).with(Trait.MERGED);
        return one.shiftMs == other.shiftMs ? both : both.with(Trait.UNORDERED);
    }

    Duration grace() {
        return Duration.ofMillis(draft.workload().disorderMs() + draft.dice().pick(List.of(0L, 0L, 3L)));
    }

    void addSource(String topic) {
        KStream<String, Long> source = draft.builder().stream(topic);
        sources.put(topic, source);
        draft.failures().behindSource(() -> source, draft.workload().withBad(topic));
        add("source", source, draft.workload().of(topic).stream(), Lineage.ofSource(topic), 0);
    }

    KStream<String, Long> source(String topic) {
        return sources.get(topic);
    }

    /** Adds a repartition or a delay, behind which some records fail. */
    void gate(Node from) {
        if (draft.dice().oneIn(2)) {
            KStream<String, Long> moved = from.stream.repartition(
                    Repartitioned.numberOfPartitions(draft.workload().partitions()));
            add(
                    "gate behind a repartition of " + from.name,
                    moved,
                    draft.failures().gate(moved, from.expected, "input"),
                    from.lineage.rekeyed(),
                    from.shiftMs);
            return;
        }
        KStream<String, Long> delayed = from.stream.delay(Delayed.inEventTime(Duration.ofMillis(1)));
        draft.addDelay();
        add(
                "gate behind a delay of " + from.name,
                delayed,
                draft.failures().gate(delayed, later(from, 1).toList(), "derived"),
                from.lineage.with(Trait.DIRECT).held().with(Trait.SHIFTED, Trait.DELAYED),
                from.shiftMs - 1);
    }

    void grow() {
        Node from = pickRecent();
        Node other = pickRecent();
        Stream<Event> events = from.expected.stream();
        switch (draft.dice().between(0, 10)) {
            case 0 ->
                add(
                        "filter of " + from.name,
                        from.stream.filter(UserCode::accepts),
                        events.filter(event -> UserCode.accepts(event.key(), event.value())),
                        from.lineage,
                        from.shiftMs);
            case 1 ->
                add(
                        "mapValues of " + from.name,
                        from.stream.mapValues(UserCode::map),
                        events.map(event -> new Event(event.key(), UserCode.map(event.value()), event.timestamp())),
                        from.lineage,
                        from.shiftMs);
            case 2, 3 -> rekey(from);
            case 4 -> repartition(from);
            case 5, 6, 7, 8 -> merge(from, other);
            default -> join(from, other);
        }
    }

    void rekey(Node from) {
        add(
                "selectKey of " + from.name,
                from.stream.selectKey(UserCode::rekey),
                from.expected.stream()
                        .map(event -> new Event(
                                UserCode.rekey(event.key(), event.value()), event.value(), event.timestamp())),
                from.lineage.rekeyed(),
                from.shiftMs);
    }

    private void repartition(Node from) {
        int partitions = draft.workload().partitions();
        int between = draft.dice().between(1, 4);
        KStream<String, Long> moved = between == partitions
                ? from.stream
                : from.stream.repartition(Repartitioned.numberOfPartitions(between));
        add(
                "repartition" + (between == partitions ? "" : " twice, through " + between + " partitions,") + " of "
                        + from.name,
                moved.repartition(Repartitioned.numberOfPartitions(partitions)),
                from.expected.stream(),
                between == partitions
                        ? from.lineage.rekeyed()
                        : from.lineage.rekeyed().with(Trait.MERGED),
                from.shiftMs);
    }

    private void merge(Node one, Node other) {
        // A stream that is merged directly with itself yields each record once.
        KStream<String, Long> second =
                one.name.equals(other.name) ? other.stream.peek((key, value) -> {}) : other.stream;
        add(
                "merge of " + one.name + " and " + other.name,
                one.stream.merge(second),
                Stream.concat(one.expected.stream(), other.expected.stream()),
                combined(one, other).with(Trait.MERGED),
                one.shiftMs);
    }

    void join(Node left, Node right) {
        Lineage both = combined(left, right);
        if (!draft.isOnTimeInJoin(left.lineage, right.lineage, both)
                || left.expected.size() + right.expected.size() > MAX_JOINED_RECORDS) {
            return;
        }
        draft.addWindow(both);
        Join type = draft.dice().pick(List.of(Join.values()));
        int withinMs = draft.dice().between(0, 4);
        Duration grace = grace();
        JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(withinMs), grace);
        KStream<String, Long> joined = switch (type) {
            case INNER -> left.stream.join(right.stream, UserCode::join, windows);
            case LEFT -> left.stream.leftJoin(right.stream, UserCode::join, windows);
            case OUTER -> left.stream.outerJoin(right.stream, UserCode::join, windows);
        };
        if (type != Join.INNER) {
            draft.addDelay();
        }
        add(
                type + " join of " + left.name + " and " + right.name + " within " + withinMs + ", grace="
                        + grace.toMillis(),
                joined,
                Batch.join(type, left.expected, right.expected, withinMs, UserCode::join).stream(),
                (type == Join.INNER ? both : both.held()).with(Trait.JOINED),
                left.shiftMs);
    }

    /** Joins with a table whose rows are all older than the stream. */
    void joinTable(Node from) {
        if (rows == null) {
            rows = draft.builder().stream(Workload.ROWS);
        }
        boolean rekeys = draft.has(Feature.REKEYED_TABLES);
        boolean aggregates = draft.dice().oneIn(2);
        UnaryOperator<String> newKey = rekeys ? UserCode::nextKey : key -> key;
        KStream<String, Long> keyed = rekeys ? rows.selectKey((key, value) -> newKey.apply(key)) : rows;
        KTable<String, Long> table = aggregates ? keyed.groupByKey().reduce(Long::sum) : keyed.toTable();
        Map<String, Long> values = draft.workload().of(Workload.ROWS).stream()
                .collect(Collectors.toMap(row -> newKey.apply(row.key()), Event::value));
        Join type = draft.dice().pick(List.of(Join.INNER, Join.LEFT));
        add(
                type + " join of " + from.name + " and the " + (rekeys ? "rekeyed " : "")
                        + (aggregates ? "sums of rows" : "table of rows"),
                type == Join.INNER
                        ? from.stream.join(table, UserCode::join)
                        : from.stream.leftJoin(table, UserCode::join),
                from.expected.stream()
                        .filter(event -> type.keeps(event.value(), values.get(event.key())))
                        .map(event -> new Event(
                                event.key(), UserCode.join(event.value(), values.get(event.key())), event.timestamp())),
                from.lineage,
                from.shiftMs);
    }

    void shift(Node from) {
        ProcessorSupplier<String, Long, String, Long> earlier = () -> new ContextualProcessor<>() {
            @Override
            public void process(Record<String, Long> record) {
                context().forward(record.withTimestamp(record.timestamp() - SHIFT_MS));
            }
        };
        add(
                "process of " + from.name + ", subtracting " + SHIFT_MS + " from timestamps",
                from.stream.process(earlier),
                from.expected.stream()
                        .map(event -> new Event(event.key(), event.value(), event.timestamp() - SHIFT_MS)),
                from.lineage.rekeyed().with(Trait.SHIFTED, Trait.BACKDATED, Trait.PROCESSED),
                from.shiftMs + SHIFT_MS);
    }

    void addTimers(Node before) {
        // Timers do not repartition a stream whose key has changed, so without this they may be in its source's task.
        boolean repartitions = draft.dice().oneIn(2);
        if (repartitions) {
            repartition(before);
        }
        Node from = repartitions ? last() : before;
        int delayMs = draft.dice().pick(List.of(0, 1, 5, 30));
        Stream<Event> delayed = later(from, delayMs);
        Lineage held = (repartitions ? from.lineage : from.lineage.with(Trait.DIRECT))
                .held()
                .with(Trait.SHIFTED, Trait.DELAYED);
        switch (draft.dice().between(0, 3)) {
            case 0 -> {
                draft.addDelay();
                add(
                        "delay of " + from.name + " by " + delayMs,
                        from.stream.delay(Delayed.inEventTime(Duration.ofMillis(delayMs))),
                        delayed,
                        held,
                        from.shiftMs - delayMs);
            }
            case 1 -> {
                var store = new TimerStore<>("timers-" + draft.nextName(), draft.strings(), draft.longs());
                draft.builder().addStateStore(store.builder());
                draft.addDelay();
                add(
                        "process of " + from.name + ", forwarding from a timer after " + delayMs,
                        from.stream.process(() -> new UserCode.Postpone(store, delayMs), store.name()),
                        delayed,
                        held.rekeyed().with(Trait.PROCESSED),
                        from.shiftMs - delayMs);
            }
            case 2 -> unanswered(from, pickRecent(), delayMs);
            default -> delayInWallClockTime(from, held);
        }
    }

    /** Joins two streams, one or both of which have just passed calls. If a source lags, they are the two sources. */
    void joinBehindCalls() {
        boolean joinsSources = draft.workload().lags() && nodes.size() > 1;
        Node one = joinsSources ? nodes.get(0) : pickRecent();
        Node other = joinsSources ? nodes.get(1) : pickRecent();
        int sides = draft.dice().between(1, 3);
        Node left = sides == 2 ? one : callService(one);
        Node right = sides == 1 ? other : callService(other);
        if (draft.dice().oneIn(2) && draft.workload().disorderMs() == 0) {
            unanswered(left, right, draft.dice().pick(List.of(1, 5, 30)));
        } else {
            join(left, right);
        }
    }

    private Node callService(Node from) {
        String name = draft.add("calls for " + from.name);
        var node = new Node(name, from.stream, from.expected, from.lineage, from.shiftMs);
        nodes.add(new CallChain(draft, name, draft.dice()).behind(node));
        return last();
    }

    void pass(Node from) {
        add(
                "all of " + from.name,
                from.stream.filter((key, value) -> true),
                from.expected.stream(),
                from.lineage,
                from.shiftMs);
    }

    /** Adds an operator that has pending work but no other state, with or without a name. */
    void hold(Node from) {
        switch (draft.dice().between(0, 3)) {
            case 0 -> repartition(from);
            case 1 -> {
                int delayMs = draft.dice().pick(List.of(1, 5, 30));
                Delayed<String, Long> delay = Delayed.inEventTime(Duration.ofMillis(delayMs));
                add(
                        "delay of " + from.name + " by " + delayMs,
                        from.stream.delay(draft.dice().oneIn(2) ? delay : delay.withName("delay-" + draft.nextName())),
                        later(from, delayMs),
                        from.lineage.held().with(Trait.SHIFTED, Trait.DELAYED),
                        from.shiftMs - delayMs);
            }
            default -> callService(from);
        }
    }

    private static Stream<Event> later(Node from, int delayMs) {
        return from.expected.stream().map(event -> new Event(event.key(), event.value(), event.timestamp() + delayMs));
    }

    /** It has no grace period, and so needs input without disorder. */
    private void unanswered(Node asked, Node answers, int withinMs) {
        Lineage both = combined(asked, answers);
        if (draft.isOnTimeInJoin(asked.lineage, answers.lineage, both)
                && draft.workload().disorderMs() == 0) {
            draft.addWindow(both);
            draft.addDelay();
            add(
                    "records of " + asked.name + " unanswered in " + answers.name + " within " + withinMs,
                    asked.stream.unanswered(
                            answers.stream.filterNot((key, value) -> Workload.isTick(key)),
                            Duration.ofMillis(withinMs),
                            StreamJoined.as("asked-" + draft.nextName())),
                    Batch.unanswered(asked.expected, answers.expected, withinMs).stream(),
                    both.held().with(Trait.JOINED),
                    asked.shiftMs);
        }
    }

    /** Its timestamps depend on timing, so the window has no output. It must drop nothing. */
    private void delayInWallClockTime(Node from, Lineage held) {
        if (draft.isOnTime(from.lineage)) {
            draft.addWindow(held);
            draft.add("windowed count of " + from.name + ", delayed in wall-clock time");
            from.stream
                    .delay(Delayed.inWallClockTime(Duration.ofMillis(300)))
                    .groupByKey()
                    .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(2), grace()))
                    .count();
        }
    }

    /** Multiplies one round of heartbeats in the partitions whose clock is right, before a suppression. */
    void flood(Node from) {
        int copies = FLOOD_RECORDS / draft.workload().partitions();
        ProcessorSupplier<String, Long, String, Long> multiply = () -> new ContextualProcessor<>() {
            @Override
            public void process(Record<String, Long> record) {
                boolean floods =
                        record.key().startsWith(Workload.heartbeat(2)) && record.timestamp() >= Workload.WRONG_CLOCK_MS;
                for (int copy = floods ? copies : 1; copy > 0; copy--) {
                    context().forward(record);
                }
            }
        };
        draft.add("suppressed count of " + from.name + ", rekeyed, with " + copies + " copies of some heartbeats");
        countUntilClosed(from.stream.process(multiply));
    }

    /** Adds a pipeline without output that needs watermarks. */
    static void countUntilClosed(KStream<String, Long> records) {
        records.groupBy((key, value) -> key)
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(1), Duration.ofHours(1)))
                .count()
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
    }

    private KStream<String, Long> call(KStream<String, Long> stream) {
        return stream.mapValuesAsync(
                (key, value, call) -> !Workload.isTick(key) && call.attempt() <= Objects.hash(key, value) % 4
                        ? CompletableFuture.<Long>failedFuture(new ConnectException())
                        : CompletableFuture.completedFuture(value),
                Async.with(draft.strings(), draft.longs())
                        .withBackoff(Duration.ofMillis(200), MAX_BACKOFF)
                        .withoutIdempotencyKey());
    }

    void add(String operator, KStream<String, Long> stream, Stream<Event> expected, Lineage lineage, int shiftMs) {
        String name = draft.add(operator);
        Optional<CallChain> calls = draft.callsBehind(name);
        if (calls.isPresent()) {
            nodes.add(calls.get().behind(new Node(name, stream, expected.toList(), lineage, shiftMs)));
            return;
        }
        if (draft.addsCall(name)) {
            // Like shifted records, results can be behind the stream time of their task.
            nodes.add(new Node(name, call(stream), expected.toList(), lineage.with(Trait.SHIFTED), shiftMs));
            return;
        }
        nodes.add(
                draft.addsProcessor(name)
                        ? new Node(
                                name,
                                stream.processValues(UserCode.Forward::new),
                                expected.toList(),
                                lineage.with(Trait.PROCESSED),
                                shiftMs)
                        : new Node(name, stream, expected.toList(), lineage, shiftMs));
    }
}
