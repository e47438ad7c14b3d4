package io.streamwright.benchmarks.dsl.rows;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.wide.Backlog.Shape.PLAIN;
import static io.streamwright.benchmarks.wide.Family.TABLE_AGGREGATION;
import static io.streamwright.benchmarks.wide.Family.WINDOWS;

import io.streamwright.KeyValue;
import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Draws;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.benchmarks.wide.Tally;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows that aggregate in windows, or aggregate a table. */
final class WindowRows {
    private static final int GROUPS = 1_000;

    private WindowRows() {}

    static List<Row> all() {
        return List.of(
                row(WINDOWS, "tumbling", 200_000, in -> updates(sums(in, 2, 2)), Model.table(timeWindows(2, 2, false))),
                row(WINDOWS, "hopping", 100_000, in -> updates(sums(in, 4, 1)), Model.table(timeWindows(4, 1, false))),
                row(
                        WINDOWS,
                        "sliding",
                        20_000,
                        in -> updates(in.stream()
                                .groupByKey()
                                .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(
                                        in.backlog().gaps(1), grace(in.backlog())))
                                .reduce(Long::sum)),
                        Model.table(Model.byKey(WindowRows::slidingWindows))),
                row(
                        WINDOWS,
                        "session",
                        50_000,
                        in -> updates(in.stream()
                                .groupByKey()
                                .windowedBy(SessionWindows.ofInactivityGapAndGrace(
                                        in.backlog().gaps(1), grace(in.backlog())))
                                .reduce(Long::sum)),
                        Model.table(Model.byKey((in, events, out) -> sessions(in, events)
                                .forEach(session -> put(
                                        session,
                                        session.getFirst().timeMs(),
                                        session.getLast().timeMs(),
                                        out))))),
                row(
                        WINDOWS,
                        "suppression",
                        100_000,
                        in -> updates(sums(in, 2, 2)
                                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))),
                        Model.stream(timeWindows(2, 2, true))),
                row(
                        TABLE_AGGREGATION,
                        "regroup-table",
                        100_000,
                        in -> totals(in.table()),
                        totals(events -> Stream.of(events.getLast().value()))),
                row(
                        TABLE_AGGREGATION,
                        "regroup-windows",
                        100_000,
                        in -> totals(in.stream()
                                .groupByKey()
                                .windowedBy(TimeWindows.ofSizeAndGrace(
                                        Duration.ofSeconds(10), in.backlog().gaps(10)))
                                .reduce(Long::sum)),
                        totals(events ->
                                events.stream()
                                        .collect(Collectors.groupingBy(event -> event.timeMs() / 10_000))
                                        .values()
                                        .stream()
                                        .map(Event::sum))));
    }

    private static Row row(
            Family family, String name, int records, Function<Sources, KStream<Long, Long>> results, Model model) {
        return new Row(family, name, PLAIN.of(records), Sources.emitting(results), model);
    }

    private static Duration grace(Backlog in) {
        return in.gaps(1);
    }

    private static KTable<Windowed<Long>, Long> sums(Sources in, int sizeGaps, int advanceGaps) {
        return in.stream()
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(in.backlog().gaps(sizeGaps), grace(in.backlog()))
                        .advanceBy(in.backlog().gaps(advanceGaps)))
                .reduce(Long::sum);
    }

    private static KStream<Long, Long> updates(KTable<Windowed<Long>, Long> sums) {
        return sums.toStream(
                (key, _) -> id(key.key(), key.window().start(), key.window().end()));
    }

    /** Returns a fingerprint of a windowed key. */
    private static long id(long key, long startMs, long endMs) {
        return Draws.at(Draws.at(Draws.at(key) + startMs) + endMs);
    }

    private static void put(List<Event> window, long startMs, long endMs, Tally out) {
        if (!window.isEmpty()) {
            out.put(id(window.getFirst().key(), startMs, endMs), Event.sum(window));
        }
    }

    private static BiConsumer<Backlog, Tally> timeWindows(int sizeGaps, int advanceGaps, boolean closedOnly) {
        return Model.byKey((in, events, out) -> {
            long sizeMs = sizeGaps * in.gapMs();
            long advanceMs = advanceGaps * in.gapMs();
            for (long startMs = (Dataset.START_MS - sizeMs) / advanceMs * advanceMs;
                    startMs < in.endMs();
                    startMs += advanceMs) {
                if (!closedOnly || startMs + sizeMs + grace(in).toMillis() <= in.streamTimeMs(events.getFirst())) {
                    put(Event.between(events, startMs, startMs + sizeMs - 1), startMs, startMs + sizeMs, out);
                }
            }
        });
    }

    /** One window ends at each record, and one starts right after it. */
    private static void slidingWindows(Backlog in, List<Event> events, Tally out) {
        for (Event event : events) {
            for (long startMs : List.of(event.timeMs() - in.gapMs(), event.timeMs() + 1)) {
                put(Event.between(events, startMs, startMs + in.gapMs()), startMs, startMs + in.gapMs(), out);
            }
        }
    }

    /** Splits the records of a key where they are more than a gap apart. */
    static List<List<Event>> sessions(Backlog in, List<Event> events) {
        List<List<Event>> sessions = new ArrayList<>();
        for (Event event : events) {
            if (sessions.isEmpty()
                    || event.timeMs() - sessions.getLast().getLast().timeMs() > in.gapMs()) {
                sessions.add(new ArrayList<>());
            }
            sessions.getLast().add(event);
        }
        return sessions;
    }

    /** Groups the rows by their values, so that an update moves its row. A cache decides whether an empty group has ever appeared, so it is deleted. */
    private static <K> KStream<Long, Long> totals(KTable<K, Long> table) {
        return table.groupBy((_, value) -> KeyValue.pair(value % GROUPS, value + 1), Grouped.with(LONG, LONG))
                .reduce(Long::sum, (total, value) -> total - value)
                .filter((_, total) -> total != 0)
                .toStream();
    }

    private static Model totals(Function<List<Event>, Stream<Long>> rowsOfKey) {
        return Model.table(
                (in, out) -> in.events().stream().collect(Collectors.groupingBy(Event::key)).values().stream()
                        .flatMap(rowsOfKey)
                        .collect(Collectors.toMap(value -> value % GROUPS, value -> value + 1, Long::sum))
                        .forEach(out::put));
    }
}
