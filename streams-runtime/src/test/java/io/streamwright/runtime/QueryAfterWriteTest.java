package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.VersionedKeyQuery;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreType;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.KafkaNames;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A query that follows a record finds its writes, and no other query causes a commit. The commit interval never ends. */
final class QueryAfterWriteTest {
    private static final String LEVEL = "default.interactive.query.isolation.level";
    private static final Instant END = Instant.ofEpochMilli(Long.MAX_VALUE);
    private static final long HOUR_MS = 3_600_000;

    @Test
    void table_eachKindOfQueryFindsTheWrite(@TempDir Path directory) {
        checkTable(directory);
    }

    @Test
    @KafkaNames.Replacement
    void tableInTheReplacement_eachKindOfQueryFindsTheWrite(@TempDir Path directory) {
        checkTable(directory);
    }

    private static void checkTable(Path directory) {
        try (var run = new Run(directory, QueryAfterWriteTest::table)) {
            run.process("a", 1);
            assertThat(run.rows().get("a")).isEqualTo("1");
            run.process("b", 2);
            assertThat(size(run.rows().all())).isEqualTo(2);
            run.process("c", 3);
            assertThat(size(run.rows().reverseRange("b", "d"))).isEqualTo(2);
            run.process("d", 4);
            assertThat(run.rows().approximateNumEntries()).isEqualTo(4);
            run.process("e", 5);
            assertThat(run.query(lookup("e"))).isEqualTo("5");
            run.process("f", 6);
            assertThat(run.app.<String, String>routedStore("rows").get("f")).isEqualTo("6");
            run.process(List.of(new ProducerRecord<>("in", 0, 7L, "a", (String) null)));
            assertThat(run.rows().get("a")).isNull();
        }
    }

    @Test
    void manyOtherRowsAreUncommitted_queriesCauseNoCommit(@TempDir Path directory) {
        try (var run = new Run(directory, QueryAfterWriteTest::table)) {
            run.process(IntStream.range(0, 10_000)
                    .mapToObj(number -> new ProducerRecord<>("in", 0, 1L, "busy" + number, "1"))
                    .toList());

            run.assertNoCommit(() -> {
                IntStream.range(0, 100)
                        .forEach(number ->
                                assertThat(run.rows().get("quiet" + number)).isNull());
                assertThat(size(run.rows().range("c", "z"))).isZero();
                assertThat(size(run.rows().prefixScan("q", Serdes.String().serializer())))
                        .isZero();
            });
        }
    }

    @Test
    void tumblingWindows_queriesWaitForTheirOwnWindowsOnly(@TempDir Path directory) {
        checkWindows(directory, TimeWindows.ofSizeAndGrace(ofSeconds(10), ofHours(10)), 1);
    }

    /** These counts reach their store only at the commit. */
    @Test
    void hoppingCounts_queriesWaitForTheirOwnWindowsOnly(@TempDir Path directory) {
        checkWindows(
                directory,
                TimeWindows.ofSizeAndGrace(ofSeconds(10), ofHours(10)).advanceBy(ofSeconds(5)),
                2);
    }

    private static void checkWindows(Path directory, TimeWindows windows, int perRecord) {
        try (var run =
                new Run(directory, in -> in.groupByKey().windowedBy(windows).count(Materialized.as("rows")))) {
            ReadOnlyWindowStore<String, Long> rows = run.store(QueryableStoreTypes.windowStore());
            run.process("a", HOUR_MS);
            assertThat(rows.fetch("a", HOUR_MS)).isEqualTo(1);

            run.process("b", 9 * HOUR_MS);
            run.assertNoCommit(() -> {
                assertThat(rows.fetch("a", HOUR_MS)).isEqualTo(1);
                assertThat(size(rows.fetch("a", Instant.EPOCH, END))).isEqualTo(perRecord);
                assertThat(size(rows.fetch("c", "z", Instant.EPOCH, END))).isZero();
                assertThat(size(rows.fetchAll(Instant.EPOCH, Instant.ofEpochMilli(8 * HOUR_MS))))
                        .isEqualTo(perRecord);
            });
            assertThat(size(rows.fetch("b", Instant.EPOCH, END))).isEqualTo(perRecord);

            run.process("c", 10 * HOUR_MS);
            assertThat(size(rows.all())).isEqualTo(3 * perRecord);
            run.process("d", 10 * HOUR_MS);
            assertThat(size(rows.backwardFetch("c", "z", Instant.EPOCH, END))).isEqualTo(2 * perRecord);
        }
    }

    @Test
    void sessions_queriesWaitForTheirOwnSessionsOnly(@TempDir Path directory) {
        var sessions = SessionWindows.ofInactivityGapAndGrace(ofSeconds(10), ofHours(10));
        try (var run =
                new Run(directory, in -> in.groupByKey().windowedBy(sessions).count(Materialized.as("rows")))) {
            ReadOnlySessionStore<String, Long> rows = run.store(QueryableStoreTypes.sessionStore());
            run.process("a", HOUR_MS);
            assertThat(size(rows.fetch("a"))).isEqualTo(1);

            run.process("b", 9 * HOUR_MS);
            run.assertNoCommit(() -> {
                assertThat(size(rows.fetch("a"))).isEqualTo(1);
                assertThat(size(rows.findSessions("a", "z", 0, 8 * HOUR_MS))).isEqualTo(1);
            });
            assertThat(size(rows.fetch("a", "z"))).isEqualTo(2);

            run.process("b", 9 * HOUR_MS + 5);
            assertThat(rows.fetchSession("b", 9 * HOUR_MS, 9 * HOUR_MS + 5)).isEqualTo(2);
        }
    }

    @Test
    void versionedTable_queriesWaitForTheirOwnKeyOnly(@TempDir Path directory) {
        var versions = Stores.persistentVersionedKeyValueStore("rows", ofHours(10));
        try (var run = new Run(directory, in -> in.toTable(Materialized.as(versions)))) {
            var latest = StateQueryRequest.inStore("rows").withQuery(VersionedKeyQuery.<String, String>withKey("a"));
            var earlier = StateQueryRequest.inStore("rows")
                    .withQuery(VersionedKeyQuery.<String, String>withKey("a").asOf(Instant.ofEpochMilli(15)));
            run.process("a", 10);
            assertThat(run.query(latest).value()).isEqualTo("10");

            run.process("b", 20);
            run.assertNoCommit(() -> assertThat(run.query(earlier).value()).isEqualTo("10"));
            run.process("a", 30);
            assertThat(run.query(earlier).validTo()).contains(30L);
        }
    }

    @Test
    void levelIsReadCommitted_lookupReadsTheLastCommit(@TempDir Path directory) {
        try (var run = new Run(directory, QueryAfterWriteTest::table, LEVEL, "READ_COMMITTED")) {
            run.process("a", 1);

            assertThat(run.rows().get("a")).isNull();
            assertThat(run.query(lookup("a").withIsolationLevel(IsolationLevel.READ_UNCOMMITTED)))
                    .isEqualTo("1");
        }
    }

    @Test
    void requestIsReadCommitted_causesNoCommit(@TempDir Path directory) {
        try (var run = new Run(directory, QueryAfterWriteTest::table)) {
            run.process("a", 1);

            run.assertNoCommit(() -> assertThat(run.app
                            .query(lookup("a").withIsolationLevel(IsolationLevel.READ_COMMITTED))
                            .getPartitionResults()
                            .get(0)
                            .getResult())
                    .isNull());
        }
    }

    @Test
    void globalProcessorHasWritten_lookupWaitsForItsBatch(@TempDir Path directory) throws Exception {
        var written = new CountDownLatch(1);
        var mayReturn = new CountDownLatch(1);
        var builder = new StreamsBuilder();
        builder.addGlobalStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), Serdes.String(), Serdes.String()),
                "in",
                Consumed.with(Serdes.String(), Serdes.String()),
                () -> new ContextualProcessor<String, String, Void, Void>() {
                    @Override
                    public void process(Record<String, String> record) {
                        context()
                                .<KeyValueStore<String, String>>getStateStore("rows")
                                .put(record.key(), record.value());
                        written.countDown();
                        boolean _ = Uninterruptibles.awaitUninterruptibly(mayReturn, LONG);
                    }
                });
        try (var harness = new AppHarness(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            harness.createTopic("in", 1);
            app.start();
            await().atMost(LONG).until(() -> app.state() == StreamsApp.State.RUNNING);
            ReadOnlyKeyValueStore<String, String> rows =
                    app.store(StoreQueryParameters.fromNameAndType("rows", QueryableStoreTypes.keyValueStore()));
            harness.write("in", "a", "1");
            written.await();

            var found = new CompletableFuture<String>();
            Thread query = Thread.ofPlatform().start(() -> found.complete(rows.get("a")));
            await().atMost(LONG).until(() -> found.isDone() || query.getState() == Thread.State.TIMED_WAITING);
            mayReturn.countDown();

            assertThat(found.get()).isEqualTo("1");
        }
    }

    private static void table(KStream<String, String> in) {
        in.toTable(Materialized.as(Stores.inMemoryKeyValueStore("rows")));
    }

    private static StateQueryRequest<String> lookup(String key) {
        return StateQueryRequest.inStore("rows").withQuery(KeyQuery.withKey(key));
    }

    private static int size(KeyValueIterator<?, ?> entries) {
        try (entries) {
            return Iterators.size(entries);
        }
    }

    /** An application that copies its input, and signals each record after the store "rows" has got it. */
    private static final class Run implements AutoCloseable {
        private final Semaphore processed = new Semaphore(0);
        private final AppHarness harness;
        private final StreamsApp app;

        Run(Path directory, Consumer<KStream<String, String>> storing, String... more) {
            var builder = new StreamsBuilder();
            KStream<String, String> in = builder.stream("in");
            storing.accept(in);
            in.peek((_, _) -> processed.release()).to("copy");
            harness = new AppHarness(directory);
            harness.createTopic("in", 1);
            harness.createTopic("copy", 1);
            Properties settings = harness.settings(more);
            settings.put("processing.guarantee", "exactly_once_v2");
            settings.put("commit.interval.ms", "300000");
            settings.put("producer.transaction.timeout.ms", "600000");
            app = harness.app(builder.build(), settings);
            app.start();
            await().atMost(LONG).until(() -> app.state() == StreamsApp.State.RUNNING);
        }

        /** Processes a record whose value is its timestamp. */
        void process(String key, long timestamp) {
            process(List.of(new ProducerRecord<>("in", 0, timestamp, key, Long.toString(timestamp))));
        }

        void process(List<ProducerRecord<String, String>> records) {
            harness.write("in", records);
            assertThat(Uninterruptibles.tryAcquireUninterruptibly(processed, records.size(), LONG))
                    .isTrue();
        }

        void assertNoCommit(Runnable queries) {
            int copies = harness.read("copy").size();
            queries.run();
            assertThat(harness.read("copy")).hasSize(copies);
        }

        <T> T store(QueryableStoreType<T> type) {
            return app.store(StoreQueryParameters.fromNameAndType("rows", type));
        }

        ReadOnlyKeyValueStore<String, String> rows() {
            return store(QueryableStoreTypes.keyValueStore());
        }

        <R> R query(StateQueryRequest<R> request) {
            return app.query(request).getOnlyPartitionResult().getResult();
        }

        @Override
        public void close() {
            try (harness) {
                app.close();
            }
        }
    }
}
