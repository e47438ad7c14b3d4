package io.streamwright.benchmarks.dsl.rows;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.dsl.rows.Sources.STORE;
import static io.streamwright.benchmarks.wide.Backlog.Shape.CLOSED_LATER;
import static io.streamwright.benchmarks.wide.Backlog.Shape.GLOBAL_RIGHT;
import static io.streamwright.benchmarks.wide.Backlog.Shape.TWO_TOPICS;
import static java.util.Objects.requireNonNullElse;

import io.streamwright.benchmarks.data.Draws;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.state.Stores;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** The rows with a join. */
final class JoinRows {
    private static final long UNMATCHED = -1;

    private JoinRows() {}

    static List<Row> all() {
        return List.of(
                row(
                        "inner-join",
                        TWO_TOPICS.of(50_000),
                        in -> in.stream().join(in.rightStream(), JoinRows::pair, window(in), serdes()),
                        streamJoin(false, false)),
                row(
                        "left-join",
                        CLOSED_LATER.of(50_000),
                        in -> in.stream().leftJoin(in.rightStream(), JoinRows::pair, window(in), serdes()),
                        streamJoin(true, false)),
                row(
                        "outer-join",
                        CLOSED_LATER.of(50_000),
                        in -> in.stream().outerJoin(in.rightStream(), JoinRows::pair, window(in), serdes()),
                        streamJoin(true, true)),
                row(
                        "stream-table-join",
                        TWO_TOPICS.of(200_000),
                        in -> in.stream().join(in.rightTable(), JoinRows::pair),
                        lookUp((_, left) -> left.timeMs())),
                row(
                        "versioned-join",
                        TWO_TOPICS.of(100_000),
                        in -> in.stream()
                                .processValues(() -> new Backdating(in.backlog().gapMs()))
                                .join(
                                        in.rightTable(Stores.persistentVersionedKeyValueStore(
                                                STORE, in.backlog().gaps(2))),
                                        JoinRows::pair),
                        lookUp((in, left) -> left.timeMs() - in.gapMs())),
                row(
                        "global-join",
                        GLOBAL_RIGHT.of(500_000),
                        in -> in.stream().join(in.globalTable(), (key, _) -> key, JoinRows::pair),
                        lookUp((in, _) -> in.endMs())),
                row(
                        "table-join",
                        TWO_TOPICS.of(100_000),
                        in -> in.table().join(in.rightTable(), JoinRows::pair).toStream(),
                        tableJoin((_, left) -> left.key())),
                row(
                        "foreign-key-join",
                        TWO_TOPICS.of(50_000),
                        in -> in.table()
                                .join(in.rightTable(), value -> foreignKey(in.backlog(), value), JoinRows::pair)
                                .toStream(),
                        tableJoin((in, left) -> foreignKey(in, left.value()))));
    }

    private static Row row(String name, Backlog backlog, Function<Sources, KStream<Long, Long>> join, Model model) {
        return new Row(Family.JOINS, name, backlog, Sources.emitting(join), model);
    }

    private static long pair(@Nullable Long left, @Nullable Long right) {
        return (requireNonNullElse(left, UNMATCHED) << Integer.SIZE) + requireNonNullElse(right, UNMATCHED);
    }

    /** A record has one match on average, and about a third have none. */
    private static JoinWindows window(Sources in) {
        return JoinWindows.ofTimeDifferenceAndGrace(
                in.backlog().gaps(1), in.backlog().gaps(1));
    }

    private static StreamJoined<Long, Long, Long> serdes() {
        return StreamJoined.with(LONG, LONG, LONG);
    }

    private static long foreignKey(Backlog in, long value) {
        return Draws.below(in.keys(), ~value);
    }

    private static Model streamJoin(boolean keepsLeft, boolean keepsRight) {
        return Model.stream(Model.byKey((in, events, out) -> {
            for (Event event : events) {
                List<Event> near = Event.between(events, event.timeMs() - in.gapMs(), event.timeMs() + in.gapMs());
                if (!event.isRight()) {
                    Event.rights(near).forEach(right -> out.put(event.key(), pair(event.value(), right.value())));
                }
                if (keepsLeft && Event.rights(near).isEmpty()) {
                    out.put(event.key(), pair(event.value(), null));
                }
                if (keepsRight && Event.lefts(near).isEmpty()) {
                    out.put(event.key(), pair(null, event.value()));
                }
            }
        }));
    }

    /** Joins each left record with the row that its key has at some time. */
    private static Model lookUp(ToLongBiFunction<Backlog, Event> timeMs) {
        return Model.stream(Model.byKey((in, events, out) -> {
            for (Event left : Event.lefts(events)) {
                List<Event> versions = Event.rights(Event.between(events, 0, timeMs.applyAsLong(in, left)));
                if (!versions.isEmpty()) {
                    out.put(left.key(), pair(left.value(), versions.getLast().value()));
                }
            }
        }));
    }

    private static Model tableJoin(ToLongBiFunction<Backlog, Event> rightKey) {
        return Model.table((in, out) -> {
            Map<Long, Event> lefts = new HashMap<>();
            Map<Long, Event> rights = new HashMap<>();
            in.events().forEach(event -> (event.isRight() ? rights : lefts).put(event.key(), event));
            for (Event left : lefts.values()) {
                Event right = rights.get(rightKey.applyAsLong(in, left));
                if (right != null) {
                    out.put(left.key(), pair(left.value(), right.value()));
                }
            }
        });
    }

    /** Moves records into the past, so that a join needs older versions of its table. */
    private static final class Backdating extends ContextualFixedKeyProcessor<Long, Long, Long> {
        private final long shiftMs;

        Backdating(long shiftMs) {
            this.shiftMs = shiftMs;
        }

        @Override
        public void process(FixedKeyRecord<Long, Long> record) {
            context().forward(record.withTimestamp(record.timestamp() - shiftMs));
        }
    }
}
