package io.streamwright.benchmarks.dsl.rows;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.dsl.rows.Sources.STORE;
import static io.streamwright.benchmarks.wide.Backlog.Shape.PLAIN;
import static io.streamwright.benchmarks.wide.Family.SCANS;
import static io.streamwright.benchmarks.wide.Family.STORES;
import static java.util.Objects.requireNonNullElse;

import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecord;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The rows in which a processor writes each record to a store, and reads or scans that store. The stores are logged and not cached. */
final class StoreRows {
    private static final int FIRST_ROWS = 5;
    private static final int KEYS_PER_PREFIX = 16;

    private StoreRows() {}

    static List<Row> all() {
        return List.of(
                row(STORES, "persistent-store", 200_000, _ -> persistent(), StoreRows::addUp, Model.RUNNING_SUMS),
                row(STORES, "in-memory-store", 200_000, _ -> inMemory(), StoreRows::addUp, Model.RUNNING_SUMS),
                row(
                        STORES,
                        "lru-store",
                        200_000,
                        in -> keyValue(Stores.lruMap(STORE, lruCapacity(in))),
                        StoreRows::addUp,
                        Model.ofState(LinkedHashMap<Long, Long>::new, StoreRows::addUpRecent)),
                row(
                        STORES,
                        "window-store",
                        100_000,
                        in -> windows(in, in.gaps(2)),
                        StoreRows::addUpInWindow,
                        Model.ofHistory((in, history) ->
                                Event.sum(Event.between(history, windowStartMs(in, history.getLast()), in.endMs())))),
                row(
                        STORES,
                        "session-store",
                        50_000,
                        in -> Stores.sessionStoreBuilder(Stores.persistentSessionStore(STORE, in.gaps(4)), LONG, LONG),
                        StoreRows::addUpInSession,
                        Model.ofHistory((in, history) ->
                                Event.sum(WindowRows.sessions(in, history).getLast()))),
                row(
                        STORES,
                        "versioned-store",
                        50_000,
                        in -> Stores.versionedKeyValueStoreBuilder(
                                Stores.persistentVersionedKeyValueStore(STORE, in.gaps(2)), LONG, LONG),
                        StoreRows::readOlderVersion,
                        Model.ofHistory((in, history) ->
                                Event.between(history, 0, history.getLast().timeMs() - in.gapMs()).stream()
                                        .mapToLong(Event::value)
                                        .max()
                                        .orElse(-1))),
                row(
                        SCANS,
                        "first-rows",
                        50_000,
                        _ -> persistent(),
                        (_, store, event) ->
                                sum(put(store, event.key(), event).range(event.key(), Long.MAX_VALUE), FIRST_ROWS),
                        sorted((rows, key) ->
                                rows.tailMap(key).values().stream().limit(FIRST_ROWS))),
                row(
                        SCANS,
                        "prefix-scan",
                        50_000,
                        _ -> persistent(),
                        StoreRows::scanPrefix,
                        sorted((rows, key) -> rows
                                .subMap(key - key % KEYS_PER_PREFIX, key - key % KEYS_PER_PREFIX + KEYS_PER_PREFIX)
                                .values()
                                .stream())),
                row(
                        SCANS,
                        "window-fetch",
                        50_000,
                        in -> windows(in, Duration.ofMillis(1)),
                        StoreRows::fetchRecent,
                        Model.ofHistory((in, history) -> Event.sum(
                                Event.between(history, history.getLast().timeMs() - 3 * in.gapMs(), in.endMs())))),
                // A persistent store may estimate, so only the sign is checked.
                row(
                        SCANS,
                        "count-persistent",
                        50_000,
                        _ -> persistent(),
                        (_, store, event) ->
                                Long.signum(put(store, event.key(), event).approximateNumEntries()),
                        Model.ofHistory((_, _) -> 1)),
                row(
                        SCANS,
                        "count-in-memory",
                        50_000,
                        _ -> inMemory(),
                        (_, store, event) -> put(store, event.key(), event).approximateNumEntries(),
                        sorted((rows, _) -> Stream.of((long) rows.size()))));
    }

    private static <S extends StateStore> Row row(
            Family family,
            String name,
            int records,
            Function<Backlog, StoreBuilder<S>> store,
            Model.Step<S> step,
            Model model) {
        return new Row(
                family,
                name,
                PLAIN.of(records),
                Sources.emitting(in -> in.process(in.stream(), store.apply(in.backlog()), step)),
                model);
    }

    private static StoreBuilder<KeyValueStore<Long, Long>> persistent() {
        return keyValue(Stores.persistentKeyValueStore(STORE));
    }

    private static StoreBuilder<KeyValueStore<Long, Long>> inMemory() {
        return keyValue(Stores.inMemoryKeyValueStore(STORE));
    }

    private static StoreBuilder<KeyValueStore<Long, Long>> keyValue(KeyValueBytesStoreSupplier supplier) {
        return Stores.keyValueStoreBuilder(supplier, LONG, LONG);
    }

    private static StoreBuilder<WindowStore<Long, Long>> windows(Backlog in, Duration size) {
        return Stores.windowStoreBuilder(Stores.persistentWindowStore(STORE, in.gaps(4), size, false), LONG, LONG);
    }

    private static long addUp(Backlog in, KeyValueStore<Long, Long> store, Event event) {
        long sum = requireNonNullElse(store.get(event.key()), 0L) + event.value();
        store.put(event.key(), sum);
        return sum;
    }

    /** Returns room for half of a partition's keys. */
    private static int lruCapacity(Backlog in) {
        return in.keys() / in.partitions() / 2;
    }

    private static long addUpRecent(Backlog in, SequencedMap<Long, Long> sums, Event event) {
        long sum = sums.getOrDefault(event.key(), 0L) + event.value();
        sums.putLast(event.key(), sum);
        if (sums.size() > lruCapacity(in)) {
            sums.pollFirstEntry();
        }
        return sum;
    }

    private static long addUpInWindow(Backlog in, WindowStore<Long, Long> store, Event event) {
        long startMs = windowStartMs(in, event);
        long sum = requireNonNullElse(store.fetch(event.key(), startMs), 0L) + event.value();
        store.put(event.key(), sum, startMs);
        return sum;
    }

    private static long windowStartMs(Backlog in, Event event) {
        return event.timeMs() - event.timeMs() % (2 * in.gapMs());
    }

    private static long addUpInSession(Backlog in, SessionStore<Long, Long> store, Event event) {
        long startMs = event.timeMs();
        long sum = event.value();
        try (var sessions = store.findSessions(event.key(), event.timeMs() - in.gapMs(), event.timeMs())) {
            if (sessions.hasNext()) {
                KeyValue<Windowed<Long>, Long> open = sessions.next();
                startMs = open.key.window().start();
                sum += open.value;
                store.remove(open.key);
            }
        }
        store.put(new Windowed<>(event.key(), new SessionWindow(startMs, event.timeMs())), sum);
        return sum;
    }

    private static long readOlderVersion(Backlog in, VersionedKeyValueStore<Long, Long> store, Event event) {
        store.put(event.key(), event.value(), event.timeMs());
        VersionedRecord<Long> older = store.get(event.key(), event.timeMs() - in.gapMs());
        return older == null ? -1 : older.value();
    }

    /** Neighbouring keys are stored so that they differ only in their last byte. */
    private static long scanPrefix(Backlog in, KeyValueStore<Long, Long> store, Event event) {
        long key = ((event.key() / KEYS_PER_PREFIX) << Byte.SIZE) + event.key() % KEYS_PER_PREFIX;
        byte[] prefix = Arrays.copyOf(Longs.toByteArray(key), Long.BYTES - 1);
        return sum(put(store, key, event).prefixScan(prefix, new ByteArraySerializer()), Integer.MAX_VALUE);
    }

    private static long fetchRecent(Backlog in, WindowStore<Long, Long> store, Event event) {
        store.put(event.key(), event.value(), event.timeMs());
        return sum(store.fetch(event.key(), event.timeMs() - 3 * in.gapMs(), event.timeMs()), Integer.MAX_VALUE);
    }

    private static KeyValueStore<Long, Long> put(KeyValueStore<Long, Long> store, long key, Event event) {
        store.put(key, event.value());
        return store;
    }

    /** Adds up the first values of an iterator, and closes it. */
    static long sum(KeyValueIterator<?, Long> rows, int limit) {
        try (rows) {
            long sum = 0;
            for (int count = 0; count < limit && rows.hasNext(); count++) {
                sum += rows.next().value;
            }
            return sum;
        }
    }

    /** Stores each record in a sorted map, and adds up a selection for its key. */
    private static Model sorted(BiFunction<SortedMap<Long, Long>, Long, Stream<Long>> selection) {
        return Model.ofState(TreeMap<Long, Long>::new, (_, rows, event) -> {
            rows.put(event.key(), event.value());
            return selection.apply(rows, event.key()).reduce(0L, Long::sum);
        });
    }
}
