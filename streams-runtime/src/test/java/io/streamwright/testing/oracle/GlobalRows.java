package io.streamwright.testing.oracle;

import io.streamwright.kstream.GlobalKTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.Join;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A global table with its input. A join with it depends on timing, so the rows that are joined are final before the
 * application starts. Other rows change while it runs, and are compared in the store of each instance.
 */
final class GlobalRows {
    static final String TOPIC = "globals";
    static final String COMPLETE = "a global table has the rows of its topic";

    private static final String STORE = "global-rows";
    private static final String ROW_OF_TICKS = "ticks";

    private final Draft draft;
    private final int partitions;
    private final List<Workload.Input> initial = new ArrayList<>();
    private final List<Workload.Input> live;
    private final GlobalKTable<String, Long> table;

    GlobalRows(Choices choices, Draft draft) {
        Dice dice = draft.dice();
        this.draft = draft;
        partitions = dice.between(1, 3);
        initial.add(new Workload.Input("", TOPIC, new Event(ROW_OF_TICKS, 1L, 1)));
        initial.addAll(draw(choices, "global-row", ""));
        live = draw(choices, "global-update", "live-");
        boolean isOnDisk = dice.oneIn(3);
        table = draft.builder()
                .globalTable(
                        TOPIC,
                        Materialized.<String, Long>as(
                                isOnDisk
                                        ? Stores.persistentTimestampedKeyValueStore(STORE)
                                        : Stores.inMemoryKeyValueStore(STORE)));
        draft.note("global table " + (isOnDisk ? "on disk" : "in memory") + " of " + initial + ", later " + live);
    }

    private static List<Workload.Input> draw(Choices choices, String stepPrefix, String keyPrefix) {
        return IntStream.range(0, 8)
                .mapToObj(index -> stepPrefix + index)
                .filter(choices::takes)
                .map(step -> {
                    Dice dice = choices.dice(step);
                    Long value = dice.oneIn(4) ? null : Long.valueOf(dice.between(1, 9));
                    return new Workload.Input(step, TOPIC, new Event(keyPrefix + dice.pick(Workload.KEYS), value, 1));
                })
                .toList();
    }

    /** Joins a stream with the row that each of its values selects. */
    void join(RandomStreams streams, RandomStreams.Node from) {
        Map<RowKey, Long> rows = rows();
        Join type = draft.dice().pick(List.of(Join.INNER, Join.LEFT));
        streams.add(
                type + " join of " + from.name() + " and the global table",
                type == Join.INNER
                        ? from.stream().join(table, GlobalRows::rowOf, UserCode::join)
                        : from.stream().leftJoin(table, GlobalRows::rowOf, UserCode::join),
                from.expected().stream().flatMap(event -> {
                    Long row = rows.get(new RowKey(rowOf(event.key(), event.value())));
                    return type.keeps(event.value(), row)
                            ? Stream.of(new Event(event.key(), UserCode.join(event.value(), row), event.timestamp()))
                            : Stream.empty();
                }),
                from.lineage(),
                from.shiftMs());
    }

    private static String rowOf(String key, long value) {
        return Workload.isTick(key) ? ROW_OF_TICKS : UserCode.rekey(key, value);
    }

    private Map<RowKey, Long> rows() {
        return Batch.latest(Stream.concat(initial.stream(), live.stream())
                .map(Workload.Input::event)
                .toList());
    }

    /** Returns the records that must precede all other input. */
    List<Workload.Input> initial() {
        return initial;
    }

    /** Creates the topic, writes the initial rows, and spreads the updates over the time of the input. */
    void schedule(SimulatedApp app, long endMs) {
        app.createTopic(TOPIC, partitions);
        app.write(initial.stream().map(Workload.Input::toRecord).toList());
        for (int index = 0; index < live.size(); index++) {
            Workload.Input update = live.get(index);
            app.at(endMs * (index + 1) / live.size(), () -> app.write(List.of(update.toRecord())));
        }
    }

    /** Returns how many offsets the topic has; 0 if it does not exist. */
    static long sizeIn(SimulatedApp app) {
        return app.cluster().partitions().stream()
                .filter(partition -> partition.name().topic().equals(TOPIC))
                .mapToLong(Partition::endOffset)
                .sum();
    }

    /** Compares the store of each instance with the topic, once the run has settled. */
    void checkEnd(SimulatedApp app) {
        for (SimulatedInstance instance : app.instances()) {
            Map<RowKey, Long> stored = new HashMap<>();
            try (KeyValueIterator<?, ?> all = ((KeyValueStore<?, ?>) instance.globalStore(STORE)).all()) {
                all.forEachRemaining(row ->
                        stored.put(new RowKey((String) row.key), (Long) ((ValueAndTimestamp<?>) row.value).value()));
            }
            if (!stored.equals(rows())) {
                throw new Violation(COMPLETE, instance + " has " + stored + " instead of " + rows());
            }
        }
    }
}
