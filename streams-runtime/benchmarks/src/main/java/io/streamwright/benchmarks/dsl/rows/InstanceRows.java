package io.streamwright.benchmarks.dsl.rows;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.dsl.rows.Sources.STORE;
import static io.streamwright.benchmarks.wide.Backlog.Shape.MANY_PARTITIONS;
import static io.streamwright.benchmarks.wide.Backlog.Shape.PLAIN;
import static java.util.Objects.requireNonNullElse;

import com.google.common.primitives.Longs;
import io.streamwright.CloseOptions;
import io.streamwright.StoreQueryParameters;
import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Cell;
import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.benchmarks.wide.Stopwatch;
import io.streamwright.benchmarks.wide.Tally;
import io.streamwright.benchmarks.wide.WideMain;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.Stores;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.serialization.Serdes;

/** The rows that measure an instance apart from its processing: its queries, its restore, its start, and its idling. */
final class InstanceRows {
    private static final int RANGE_KEYS = 10;
    private static final int ROW_BYTES = 100;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(5);
    private static final Duration LAST_COMMITS = Duration.ofSeconds(1);
    private static final Duration IDLE_TIME = Duration.ofSeconds(3);

    private InstanceRows() {}

    static List<Row> all() {
        return List.of(
                queries("key-queries", 50, (_, stream) -> sums(stream), 1, (_, app) -> {
                    ReadOnlyKeyValueStore<Long, Long> store = keyValueStore(app);
                    return key -> requireNonNullElse(store.get(key), 0L);
                }),
                queries("range-queries", 4, (_, stream) -> sums(stream), RANGE_KEYS, (_, app) -> {
                    ReadOnlyKeyValueStore<Long, Long> store = keyValueStore(app);
                    return key -> StoreRows.sum(store.range(key, key + RANGE_KEYS - 1), Integer.MAX_VALUE);
                }),
                queries("window-queries", 4, InstanceRows::windowedSums, 1, (in, app) -> {
                    ReadOnlyWindowStore<Long, Long> store =
                            app.store(StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.windowStore()));
                    Instant first = Instant.ofEpochMilli(Dataset.START_MS).minus(in.gaps(2));
                    return key ->
                            StoreRows.sum(store.fetch(key, first, Instant.ofEpochMilli(in.endMs())), Integer.MAX_VALUE);
                }),
                new Row(
                        Family.RESTORE,
                        "restore",
                        PLAIN.of(200_000),
                        (Row.Timed) InstanceRows::restore,
                        Model.stream((in, out) -> in.events()
                                .forEach(event -> out.put(
                                        Longs.toByteArray(event.value()),
                                        Event.padded(event.key(), ROW_BYTES),
                                        List.of())))),
                new Row(
                        Family.START,
                        "start",
                        PLAIN.of(10_000),
                        Sources.emitting(in -> sums(in.stream()).toStream()),
                        Model.SUMS),
                new Row(Family.IDLE, "idle", MANY_PARTITIONS.of(20_000), (Row.Timed) InstanceRows::idle, Model.SUMS));
    }

    static KTable<Long, Long> sums(KStream<Long, Long> stream) {
        return stream.groupByKey().reduce(Long::sum, Materialized.as(STORE));
    }

    private static void windowedSums(Sources in, KStream<Long, Long> stream) {
        stream.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(
                        in.backlog().gaps(2), in.backlog().gaps(10)))
                .reduce(Long::sum, Materialized.as(STORE));
    }

    /** Returns a row that queries each key in several passes. The query for a key must return the sum of the records of {@code width} keys from there. */
    private static Row queries(
            String name,
            int passes,
            BiConsumer<Sources, KStream<Long, Long>> state,
            int width,
            BiFunction<Backlog, StreamsApp, LongUnaryOperator> open) {
        Row.Timed program = (cell, stopwatch, results) -> {
            try (StreamsApp app = fill(new Sources(cell, stopwatch.spare()), state)) {
                LongUnaryOperator query = open.apply(cell.backlog(), app);
                long[] totals = new long[cell.backlog().keys()];
                // The first queries wait for the commits of their rows.
                var _ = LongStream.range(0, totals.length).map(query).sum();
                WideMain.awaitQuiet();
                stopwatch.start();
                for (long index = 0; index < (long) passes * totals.length; index++) {
                    int key = scattered(index, totals.length);
                    totals[key] += query.applyAsLong(key);
                }
                Cost cost = stopwatch.elapsed();
                IntStream.range(0, totals.length).forEach(key -> results.put(key, totals[key]));
                return cost;
            }
        };
        return new Row(Family.QUERIES, name, PLAIN.of(50_000), program, Model.stream((in, out) -> {
            long[] sums = new long[in.keys() + width];
            in.events().forEach(event -> sums[(int) event.key()] += event.value());
            IntStream.range(0, in.keys())
                    .forEach(key -> out.put(
                            key, passes * Arrays.stream(sums, key, key + width).sum()));
        }));
    }

    /** Visits each key once in each pass, since the factor is a prime above the number of keys. */
    private static int scattered(long index, int keys) {
        return (int) (index * 1_000_003 % keys);
    }

    /** Starts an application, and waits until all input has reached its state. */
    private static StreamsApp fill(Sources in, BiConsumer<Sources, KStream<Long, Long>> state)
            throws InterruptedException {
        var remaining = new CountDownLatch(in.backlog().records());
        KStream<Long, Long> stream = in.stream();
        state.accept(in, stream);
        stream.foreach((_, _) -> remaining.countDown());
        StreamsApp app = in.start();
        remaining.await();
        awaitRunning(app);
        return app;
    }

    private static Cost restore(Cell cell, Stopwatch stopwatch, Tally results) throws InterruptedException {
        StreamsApp first = fill(new Sources(cell, stopwatch.spare()), InstanceRows::rowForEachRecord);
        first.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        first.cleanUp();
        var in = new Sources(cell, stopwatch.spare());
        rowForEachRecord(in, in.stream());
        WideMain.awaitQuiet();
        stopwatch.start();
        try (StreamsApp app = in.start()) {
            awaitRunning(app);
            Cost cost = stopwatch.elapsed();
            try (KeyValueIterator<Long, byte[]> rows =
                    InstanceRows.<byte[]>keyValueStore(app).all()) {
                rows.forEachRemaining(row -> results.put(Longs.toByteArray(row.key), row.value, List.of()));
            }
            return cost;
        }
    }

    /** No key is written twice, so the changelogs of both libraries have the same records. */
    private static void rowForEachRecord(Sources in, KStream<Long, Long> stream) {
        in.process(
                stream,
                Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), LONG, Serdes.ByteArray()),
                (_, store, event) -> {
                    store.put(event.value(), Event.padded(event.key(), ROW_BYTES));
                    return 0;
                });
    }

    /** Waits until all tasks are restored. */
    private static void awaitRunning(StreamsApp app) throws InterruptedException {
        while (app.state() != StreamsApp.State.RUNNING) {
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    /** The CPU time is that of the Java threads, whose clocks are finer than that of a process. */
    private static Cost idle(Cell cell, Stopwatch stopwatch, Tally results) throws InterruptedException {
        try (StreamsApp app = fill(new Sources(cell, stopwatch.spare()), (_, stream) -> sums(stream))) {
            Thread.sleep(LAST_COMMITS);
            stopwatch.start();
            Map<Long, Long> before = cpuNanosByThread();
            Thread.sleep(IDLE_TIME);
            long cpuNanos = cpuNanosByThread().entrySet().stream()
                    .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                    .sum();
            var cost = new Cost(Double.NaN, cpuNanos / 1e9, stopwatch.elapsed().brokerCpuSeconds());
            try (KeyValueIterator<Long, Long> rows =
                    InstanceRows.<Long>keyValueStore(app).all()) {
                rows.forEachRemaining(row -> results.put(row.key, row.value));
            }
            return cost;
        }
    }

    private static Map<Long, Long> cpuNanosByThread() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getAllThreadIds())
                .filter(id -> id != Thread.currentThread().threadId())
                .boxed()
                .collect(Collectors.toMap(id -> id, threads::getThreadCpuTime));
    }

    private static <V> ReadOnlyKeyValueStore<Long, V> keyValueStore(StreamsApp app) {
        return app.store(StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.keyValueStore()));
    }
}
