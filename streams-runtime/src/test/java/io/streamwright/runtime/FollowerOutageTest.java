package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The global and standby threads meet records that they cannot read. */
@Tag("broker")
final class FollowerOutageTest extends RestoreFixture {
    private static final String[] SKIPPING = {
        "deserialization.exception.handler", LogAndContinueExceptionHandler.class.getName()
    };

    private final String table = id + "-table";
    private final String output = id + "-out";
    private final AtomicInteger failures = new AtomicInteger();

    /** Null while the registry works. */
    private volatile Supplier<RuntimeException> outage;

    private final Consumed<String, String> withRegistry =
            Consumed.with(Serdes.String(), Serdes.serdeFrom(new StringSerializer(), (topic, bytes) -> {
                String value = new String(bytes, UTF_8);
                Supplier<RuntimeException> error = outage;
                if (error != null && !value.equals("cached")) {
                    failures.incrementAndGet();
                    throw error.get();
                }
                if (value.equals("bad")) {
                    throw new SerializationException("bad record");
                }
                return value;
            }));

    private Topology join() {
        harness.createTopic(table, 1);
        harness.createTopic(output, 1);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .join(
                        builder.globalTable(table, withRegistry, Materialized.as(STORE)),
                        (key, value) -> key,
                        (value, row) -> row)
                .to(output);
        return builder.build();
    }

    private void awaitMoreFailures(int count) {
        int goal = failures.get() + count;
        await().atMost(AppHarness.LONG).until(() -> failures.get() >= goal);
    }

    @ParameterizedTest
    @EnumSource
    void firstStartDuringAnOutage_joinsAllRows(LogKind log) throws InterruptedException {
        connect(log);
        Topology topology = join();
        String[] rows = IntStream.range(0, 59)
                .boxed()
                .flatMap(row -> Stream.of("k" + row, "v"))
                .toArray(String[]::new);
        harness.write(table, rows);
        harness.write(input, rows);
        outage = SerializationException::new;
        try (StreamsApp app = app(topology, "disk", SKIPPING)) {
            app.start();
            awaitMoreFailures(59);

            outage = null;

            awaitCaughtUp(app);
        }
        assertThat(harness.read(output)).hasSize(59);
    }

    @ParameterizedTest
    @EnumSource
    void restartWithOnlyABadRecordToLoad_skipsIt(LogKind log) throws InterruptedException {
        connect(log);
        Topology topology = join();
        harness.write(table, "a", "1");
        run(topology, "disk", SKIPPING);
        harness.write(table, Collections.nCopies(30, new ProducerRecord<>(table, 0, 0L, "a", "bad")));

        assertThat(run(topology, "disk", SKIPPING)).isEqualTo(Map.of("a", "1"));
    }

    @ParameterizedTest(name = "classified={0}")
    @ValueSource(booleans = {false, true})
    void globalTableBehindAFailingRecord_holdsTheTasksUntilItHasCaughtUp(boolean classified)
            throws InterruptedException {
        connect("memory:" + id);
        try (StreamsApp app = app(join(), "disk")) {
            harness.write(table, "a", "cached");
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
            app.start();
            awaitCaughtUp(app);
            outage = classified ? () -> new ProducerRetriableTransactionException("down") : SerializationException::new;
            harness.write(table, Collections.nCopies(3_000, new ProducerRecord<>(table, 0, 0L, "b", "other")));
            harness.write(table, "a", "new");
            awaitMoreFailures(2);

            harness.write(input, "a", "x");

            awaitMoreFailures(3);
            assertThat(harness.read(output)).isEmpty();
            outage = null;
            awaitCaughtUp(app);
        }
        assertThat(harness.read(output)).singleElement().asString().contains("new");
    }

    @ParameterizedTest(name = "classified={0}")
    @ValueSource(booleans = {false, true})
    void standbyOfASourceTable_getsTheRowsOfItsActiveTask(boolean classified) throws InterruptedException {
        connect(LogKind.KAFKA);
        Serde<String> rejecting = Serdes.serdeFrom(new StringSerializer(), (topic, bytes) -> {
            if (bytes.length == 0) {
                throw new SerializationException("only the active task rejects this");
            }
            return new String(bytes, UTF_8);
        });
        harness.write(input, "a", "cached", "b", "");
        try (StreamsApp active = sourceTable("active", Consumed.with(Serdes.String(), rejecting));
                StreamsApp standby = sourceTable("standby", withRegistry)) {
            active.start();
            awaitCaughtUp(active);
            standby.start();
            awaitRow(standby, "a");
            outage = classified ? () -> new ProducerRetriableTransactionException("down") : SerializationException::new;
            harness.write(input, "c", "", "d", "1");
            awaitMoreFailures(5);

            outage = null;

            awaitRow(standby, "d");
            assertThat(Stream.of("b", "c").map(staleStore(standby)::get)).containsOnlyNulls();
        }
    }

    private StreamsApp sourceTable(String disk, Consumed<String, String> consumed) {
        Properties settings = settings(disk, SKIPPING);
        settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
        settings.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, "1");
        var builder = new StreamsBuilder();
        builder.table(input, consumed, Materialized.as(STORE));
        return harness.app(builder.build(settings), settings);
    }

    private static void awaitRow(StreamsApp app, String key) {
        await().atMost(AppHarness.LONG)
                .ignoreException(InvalidStateStoreException.class)
                .until(() -> staleStore(app).get(key) != null);
    }

    private static ReadOnlyKeyValueStore<String, String> staleStore(StreamsApp app) {
        return app.store(
                StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.<String, String>keyValueStore())
                        .enableStaleStores());
    }
}
