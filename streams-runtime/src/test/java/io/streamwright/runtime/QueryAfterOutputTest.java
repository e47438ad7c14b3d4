package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.KeyValue;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a query of renamed code finds of writes that its task has not applied yet. */
final class QueryAfterOutputTest extends RestoreFixture {
    private final String output = id + "-out";

    @Test
    void orderIsInTheOutputOfTheEmbeddedLog_isInTheStore() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        assertThat(missesAmong(Integer.getInteger("orders", 300))).isEmpty();
    }

    @Test
    @Tag("broker")
    void orderIsInTheOutputOnKafka_isInTheStore() throws InterruptedException {
        connect(LogKind.KAFKA);
        assertThat(missesAmong(Integer.getInteger("orders", 300))).isEmpty();
    }

    /** Ten orders are always under way, so that the worker is busy when their commits end. */
    private List<String> missesAmong(int orders) throws InterruptedException {
        harness.createTopic(output, 1);
        var builder = new StreamsBuilder();
        builder.<String, String>table(input, Materialized.as(STORE)).toStream().to(output);
        List<String> misses = new ArrayList<>();
        try (StreamsApp app = app(builder.build(), "disk");
                var writer = TopicWriter.open(
                        harness.log(), input, new StringSerializer(), new StringSerializer(), id + "-orders");
                var reader =
                        TopicReader.open(harness.log(), output, new StringDeserializer(), new StringDeserializer())) {
            app.start();
            awaitCaughtUp(app);
            ReadOnlyKeyValueStore<String, String> rows = store(app, STORE);
            for (int written = 0, read = 0; read < orders; ) {
                for (; written < Math.min(orders, read + 10); written++) {
                    writer.write("order" + written, "placed");
                }
                writer.commit();
                for (ConsumerRecord<String, String> order : reader.poll(Duration.ofSeconds(1))) {
                    read++;
                    if (rows.get(order.key()) == null) {
                        misses.add(order.key());
                    }
                }
                assertThat(app.failure()).isEmpty();
            }
        }
        return misses;
    }

    @Test
    void workerHangsWhileItsCommitEnds_queriesFindTheRowsOfThatCommit() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        var hangs = new CountDownLatch(1);
        var goesOn = new CountDownLatch(1);
        var faults = new FaultyLog();
        var builder = new StreamsBuilder();
        KStream<String, String> values = builder.<String, String>stream(input).peek((key, value) -> {
            if (key.equals("hang")) {
                hangs.countDown();
                Uninterruptibles.awaitUninterruptibly(goesOn);
            }
        });
        materialize(values);
        harness.write(input, "deleted", "1", "kept", "1");
        try (var app = new StreamsApp(builder.build(), settings("disk"), faults)) {
            try {
                app.start();
                awaitCaughtUp(app);
                Fault held = faults.at(LogCall.COMMIT).hold();
                harness.write(input, "added", "2", "deleted", null);
                held.awaitFired(LONG);
                harness.write(input, "hang", "3");
                assertThat(Uninterruptibles.awaitUninterruptibly(hangs, LONG)).isTrue();
                ReadOnlyKeyValueStore<String, String> rows = store(app, STORE);
                assertThat(rows.get("kept")).isEqualTo("1");

                held.release();

                await().atMost(LONG).until(() -> rows.get("added") != null);
                assertThat(rows.get("deleted")).isNull();
                assertThat(rows.approximateNumEntries()).isEqualTo(2);
                assertThat(all(rows.all())).containsExactly(KeyValue.pair("added", "2"), KeyValue.pair("kept", "1"));
                assertThat(all(rows.reverseRange("a", "e"))).containsExactly(KeyValue.pair("added", "2"));
                assertThat(countsOf(app, "added")).containsExactly(1L, 1L);
            } finally {
                goesOn.countDown();
            }
        }
    }

    @Test
    @Tag("broker")
    void commitSucceedsWhileItsTaskBacksOff_queryFindsTheRow() throws InterruptedException {
        connect(LogKind.KAFKA);
        harness.createTopic(output, 1);
        var timesOut = new AtomicBoolean();
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            @SuppressWarnings("unchecked") // a proxy has no type arguments
            public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
                return Proxies.around(Producer.class, super.getProducer(config), (method, arguments, call) -> {
                    if (method.equals("commitTransaction") && timesOut.getAndSet(false)) {
                        throw new TimeoutException("no response");
                    }
                    return call.get();
                });
            }
        };
        var builder = new StreamsBuilder();
        builder.table(input, Materialized.as(STORE)).toStream().to(output);
        var isInHandler = new CountDownLatch(1);
        var goesOn = new CountDownLatch(1);
        try (var app = new StreamsApp(builder.build(), settings("disk"), clients)) {
            app.setTransactionErrorHandler(context -> {
                isInHandler.countDown();
                Uninterruptibles.awaitUninterruptibly(goesOn);
                return TransactionErrorResponse.retry();
            });
            try {
                app.start();
                awaitCaughtUp(app);
                timesOut.set(true);

                harness.write(input, "new", "2");

                assertThat(Uninterruptibles.awaitUninterruptibly(isInHandler, LONG))
                        .isTrue();
                await().atMost(LONG).until(() -> harness.read(output).size() == 1);
                assertThat(store(app, STORE).get("new")).isEqualTo("2");
            } finally {
                goesOn.countDown();
            }
        }
    }

    @Test
    void committerLacksTheOutcome_onlyAQueryOfItsRowsWaits() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        var faults = new FaultyLog();
        var builder = new StreamsBuilder();
        builder.table(input, Materialized.as(STORE)).toStream().to(output);
        harness.write(input, "old", "1");
        try (var app = new StreamsApp(builder.build(), settings("disk"), faults)) {
            app.start();
            awaitCaughtUp(app);
            Fault held = faults.at(LogCall.COMMIT).afterItTookEffect().hold();
            harness.write(input, "new", "2");
            await().atMost(LONG).until(() -> harness.read(output).size() == 2);
            ReadOnlyKeyValueStore<String, String> rows = store(app, STORE);

            // A wait here would use up the time that all queries have for this commit.
            assertThat(rows.get("old")).isEqualTo("1");
            var found = new CompletableFuture<String>();
            var asking = new Thread(() -> found.complete(rows.get("new")));
            asking.start();
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(LONG)
                    .until(() -> found.isDone() || asking.getState() == Thread.State.TIMED_WAITING);
            held.release();

            assertThat(found).succeedsWithin(LONG).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @CsvSource({"READ_UNCOMMITTED, 2", "READ_COMMITTED, 0"})
    void codeOfTheTaskQueriesItsStores_seesUncommittedWritesUnlessReadCommitted(String level, int expected)
            throws InterruptedException {
        connect(LogKind.EMBEDDED);
        var started = new AtomicReference<StreamsApp>();
        var counts = new CompletableFuture<List<Long>>();
        var builder = new StreamsBuilder();
        materialize(builder.<String, String>stream(input).peek((key, value) -> {
            if (key.equals("ask")) {
                counts.complete(countsOf(started.get(), "a"));
            }
        }));
        try (StreamsApp app = app(builder.build(), "disk", withoutCommits(level))) {
            started.set(app);
            app.start();
            await().atMost(LONG).until(app::state, StreamsApp.State.RUNNING::equals);

            harness.write(input, "a", "1", "a", "2", "a", "3", "ask", "4");

            assertThat(counts).succeedsWithin(LONG);
            assertThat(counts.join()).hasSize(expected).allMatch(count -> count == 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void codeOfTheTaskMakesARoutedQueryOrAsksForCommittedRows_getsNoOthers(boolean isRouted) {
        connect(LogKind.EMBEDDED);
        var started = new AtomicReference<StreamsApp>();
        var found = new CompletableFuture<String>();
        var builder = new StreamsBuilder();
        materialize(builder.<String, String>stream(input).peek((key, value) -> {
            if (key.equals("ask")) {
                var request = StateQueryRequest.inStore(STORE)
                        .withQuery(KeyQuery.<String, String>withKey("a"))
                        .withIsolationLevel(IsolationLevel.READ_COMMITTED);
                found.complete(
                        isRouted
                                ? started.get()
                                        .<String, String>routedStore(STORE)
                                        .get("a")
                                : started.get()
                                        .query(request)
                                        .getPartitionResults()
                                        .get(0)
                                        .getResult());
            }
        }));
        try (StreamsApp app = app(builder.build(), "disk", withoutCommits("READ_UNCOMMITTED"))) {
            started.set(app);
            app.start();

            harness.write(input, "a", "1", "ask", "2");

            assertThat(found).succeedsWithin(LONG).isNull();
        }
    }

    @Test
    void levelIsSetToReadUncommitted_queryAfterASideEffectWaitsForItsRow() {
        connect(LogKind.EMBEDDED);
        var woken = new CompletableFuture<String>();
        var builder = new StreamsBuilder();
        builder.<String, String>table(
                        input,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(STORE)
                                .withCachingDisabled())
                .toStream()
                .foreach((key, value) -> woken.complete(key));
        try (StreamsApp app = app(builder.build(), "disk", withoutCommits("READ_UNCOMMITTED"))) {
            app.start();
            await().atMost(LONG).until(app::state, StreamsApp.State.RUNNING::equals);

            harness.write(input, "a", "1");

            assertThat(woken).succeedsWithin(LONG);
            assertThat(store(app, STORE).get("a")).isEqualTo("1");
        }
    }

    private static String[] withoutCommits(String level) {
        return new String[] {
            "commit.interval.ms", "300000",
            "producer.transaction.timeout.ms", "600000",
            "default.interactive.query.isolation.level", level
        };
    }

    private static void materialize(KStream<String, String> values) {
        values.toTable(Materialized.as(STORE));
        values.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofMinutes(1)))
                .count(Materialized.as("windows"));
        values.groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofMinutes(1), Duration.ofMinutes(1)))
                .count(Materialized.as("sessions"));
    }

    /** Returns the counts of a key's windows and sessions. */
    private static List<Long> countsOf(StreamsApp app, String key) {
        var windows = app.store(
                StoreQueryParameters.fromNameAndType("windows", QueryableStoreTypes.<String, Long>windowStore()));
        var sessions = app.store(
                StoreQueryParameters.fromNameAndType("sessions", QueryableStoreTypes.<String, Long>sessionStore()));
        List<Long> counts = new ArrayList<>();
        all(windows.fetch(key, Instant.EPOCH, Instant.ofEpochSecond(60))).forEach(row -> counts.add(row.value));
        all(sessions.fetch(key)).forEach(row -> counts.add(row.value));
        return counts;
    }

    private static <K, V> List<KeyValue<K, V>> all(KeyValueIterator<K, V> iterator) {
        try (iterator) {
            return ImmutableList.copyOf(iterator);
        }
    }
}
