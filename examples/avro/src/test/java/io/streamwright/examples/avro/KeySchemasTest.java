package io.streamwright.examples.avro;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.rows.KeySchema;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The producer of generic keys changes their schema, and the application's code stays the same. */
final class KeySchemasTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Schema WITH_REGION = SchemaBuilder.record("Customer")
            .fields()
            .requiredString("name")
            .optionalString("region")
            .endRecord();

    @TempDir
    private Path directory;

    private final String address = "memory:" + UUID.randomUUID();
    private final LogClient log = Logs.open(address, Map.of());
    private SmallRegistry registry;

    @BeforeEach
    void open() throws IOException {
        registry = new SmallRegistry();
        List.of("payments", "prices", "totals")
                .forEach(topic -> log.topics().create(new TopicSpec(topic, 1, Map.of())));
    }

    @AfterEach
    void close() {
        log.close();
        registry.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void schemaChangesLateInARun_stopsWithTheTotalUntouched(boolean hasRunBefore) throws InterruptedException {
        if (hasRunBefore) {
            pay(HourlyTotals.CUSTOMER, "name", 1, 0);
            runToEnd();
        }
        try (StreamsApp app = start()) {
            pay(HourlyTotals.CUSTOMER, "name", 2_000, 1);
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
            pay(WITH_REGION, "name", 1, 20);

            assertStopsWith(app, Map.of("name", 2_000L));
        }
    }

    @Test
    void twoTypesHaveTheSameFields_keepATotalEach() throws InterruptedException {
        pay(HourlyTotals.CUSTOMER, "name", 1, 500);
        runToEnd();
        pay(SchemaBuilder.record("Supplier").fields().requiredString("name").endRecord(), "name", 1, 20);
        runToEnd();
        assertThat(totals()).isEqualTo(Map.of("name", 20L));

        pay(HourlyTotals.CUSTOMER, "name", 1, 3);
        runToEnd();

        assertThat(totals()).isEqualTo(Map.of("name", 503L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ownSerdeWritesALengthWhereAnIdWouldBe_keepsRunning(boolean isLogged) throws InterruptedException {
        Serde<GenericRecord> framed = Serdes.serdeFrom(
                (topic, key) -> {
                    byte[] name = key.get(0).toString().getBytes(UTF_8);
                    // A zero and a length, followed by Avro's encoding of the key.
                    return ByteBuffer.allocate(6 + name.length)
                            .put((byte) 0)
                            .putInt(1 + name.length)
                            .put((byte) (2 * name.length))
                            .put(name)
                            .array();
                },
                (topic, bytes) -> HourlyTotals.record(
                        HourlyTotals.CUSTOMER, "name", new String(bytes, 6, bytes.length - 6, UTF_8)));
        Materialized<GenericRecord, Long, KeyValueStore<Bytes, byte[]>> store = Materialized.as("totals");
        var builder = new StreamsBuilder();
        builder.stream("payments", Consumed.with(Serdes.ByteArray(), Serdes.Long()))
                .groupBy(
                        (any, cents) -> HourlyTotals.record(HourlyTotals.CUSTOMER, "name", "of " + cents),
                        Grouped.with(framed, Serdes.Long()))
                .reduce(Long::sum, isLogged ? store : store.withLoggingDisabled())
                .toStream((key, total) -> key.get(0).toString())
                .to("totals", Produced.with(Serdes.String(), Serdes.Long()));
        Topology topology = builder.build();

        for (long cents : List.of(10L, 100L)) {
            pay(HourlyTotals.CUSTOMER, "name", 1, 1);
            pay(HourlyTotals.CUSTOMER, "name", 1, cents);
            try (var app = new StreamsApp(topology, settings())) {
                app.start();
                assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
            }
        }

        assertThat(totals()).isEqualTo(Map.of("of 1", 2L, "of 10", 10L, "of 100", 100L));
    }

    @Test
    void storedTypeChangesAfterManyKeysOfAnother_stopsWithTheTotalUntouched() throws InterruptedException {
        pay(HourlyTotals.CUSTOMER, "name", 1, 500);
        runToEnd();
        pay(SchemaBuilder.record("Shop").fields().requiredString("city").endRecord(), "city", 1_500, 1);

        try (StreamsApp app = start()) {
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
            pay(WITH_REGION, "name", 1, 20);

            assertStopsWith(app, Map.of("name", 500L, "city", 1_500L));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"prices", "payments"})
    void oneSideOfAGlobalJoinChangesItsSchema_stopsBeforeAMiss(String changed) throws InterruptedException {
        write("prices", HourlyTotals.CUSTOMER, 3L);
        try (StreamsApp app = startJoin()) {
            write("payments", HourlyTotals.CUSTOMER, 500L);
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();

            write(changed, WITH_REGION, 20L);

            assertJoinStops(app, Map.of("name", 503L));
        }
        write("payments", HourlyTotals.CUSTOMER, 7L);
        try (StreamsApp restarted = startJoin()) {
            assertJoinStops(restarted, Map.of("name", 503L));
        }
    }

    @Test
    void globalTableGetsItsFirstRowWithAnotherSchemaThanItsLookups_stops() throws InterruptedException {
        write("payments", HourlyTotals.CUSTOMER, 500L);
        try (StreamsApp app = startJoin()) {
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();

            write("prices", WITH_REGION, 3L);

            assertJoinStops(app, Map.of("name", 500L));
        }
    }

    @Test
    void globalTableHasDeletedItsFormerKeys_joinsWithTheNewOnes() throws InterruptedException {
        write("prices", HourlyTotals.CUSTOMER, 3L);
        write("prices", WITH_REGION, 4L);
        write("prices", HourlyTotals.CUSTOMER, null);
        write("payments", WITH_REGION, 500L);

        try (StreamsApp app = startJoin()) {
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
        }

        assertThat(totals()).isEqualTo(Map.of("name", 504L));
    }

    private void assertJoinStops(StreamsApp app, Map<String, Long> untouched) {
        await().atMost(PATIENCE).until(() -> app.failure().isPresent() || !totals().equals(untouched));
        assertThat(totals()).isEqualTo(untouched);
        assertThat(app.failure().orElseThrow()).hasMessageContainingAll("store prices", "schema id");
    }

    private void write(String topic, Schema schema, Long cents) {
        try (TopicWriter<GenericRecord, Long> writer = TopicWriter.open(
                log, topic, HourlyTotals.avro(registry.url(), true).serializer(), new LongSerializer(), "till")) {
            writer.write(HourlyTotals.record(schema, "name", "name"), cents);
        }
    }

    private StreamsApp startJoin() {
        var builder = new StreamsBuilder();
        builder.stream("payments", Consumed.with(HourlyTotals.avro(registry.url(), true), Serdes.Long()))
                .leftJoin(
                        builder.globalTable(
                                "prices",
                                Consumed.with(HourlyTotals.avro(registry.url(), true), Serdes.Long()),
                                Materialized.as("prices")),
                        (key, cents) -> key,
                        (cents, price) -> price == null ? cents : Long.valueOf(cents + price))
                .selectKey((key, total) -> key.get(0).toString())
                .to("totals", Produced.with(Serdes.String(), Serdes.Long()));
        var app = new StreamsApp(builder.build(), settings());
        app.start();
        return app;
    }

    @Test
    void rowIsPutWithANewSchema_isRefused() throws InterruptedException {
        pay(HourlyTotals.CUSTOMER, "name", 1, 500);
        runToEnd();
        var totals = new SavedStore<>("totals", HourlyTotals.avro(registry.url(), true), Serdes.Long());

        try (SavepointEdit edit =
                Savepoints.of(settings()).create(directory.resolve("saved")).edit(directory.resolve("edited"))) {
            assertThatThrownBy(() -> edit.put(totals, HourlyTotals.record(WITH_REGION, "name", "bob"), 7L))
                    .hasMessageContaining("another schema id");
        }
    }

    @Test
    void avroWithoutARegistryBeginsWithZeros_hasNoId() {
        Schema schema = SchemaBuilder.record("Account")
                .fields()
                .requiredInt("tenant")
                .requiredInt("branch")
                .requiredString("name")
                .endRecord();
        GenericRecord key = new GenericRecordBuilder(schema)
                .set("tenant", 0)
                .set("branch", 0)
                .set("name", "ann")
                .build();

        assertThat(KeySchema.withId(key, new byte[] {0, 0, 6, 'a', 'n', 'n'})).isEmpty();
        assertThat(KeySchema.withId(key, new byte[] {0, 0, 0, 0, 1, 0, 0, 6, 'a', 'n', 'n'}))
                .isPresent();
    }

    @Test
    void storeGetsKeysOfSeveralTypes_keepsRunning() throws InterruptedException {
        Schema shop =
                SchemaBuilder.record("Shop").fields().requiredString("city").endRecord();
        pay(HourlyTotals.CUSTOMER, "name", 1, 500);
        pay(shop, "city", 1, 7);
        runToEnd();
        pay(SchemaBuilder.record("Till").fields().requiredString("code").endRecord(), "code", 1, 3);
        pay(HourlyTotals.CUSTOMER, "name", 1, 20);

        runToEnd();

        assertThat(totals()).isEqualTo(Map.of("name", 520L, "city", 7L, "code", 3L));
    }

    private void assertStopsWith(StreamsApp app, Map<String, Long> untouched) {
        await().atMost(PATIENCE).until(() -> app.failure().isPresent() || !totals().equals(untouched));
        assertThat(totals()).isEqualTo(untouched);
        assertThat(app.failure().orElseThrow()).hasMessageContainingAll("schema id", "rekey");
    }

    /** Writes payments whose key has the name of its one field as its value. */
    private void pay(Schema schema, String field, int times, long cents) {
        try (TopicWriter<GenericRecord, Long> writer = TopicWriter.open(
                log, "payments", HourlyTotals.avro(registry.url(), true).serializer(), new LongSerializer(), "till")) {
            for (int count = 0; count < times; count++) {
                writer.write(HourlyTotals.record(schema, field, field), cents);
            }
        }
    }

    private StreamsApp start() {
        var builder = new StreamsBuilder();
        builder.stream("payments", Consumed.with(HourlyTotals.avro(registry.url(), true), Serdes.Long()))
                .groupByKey()
                .reduce(Long::sum, Materialized.as("totals"))
                .toStream((key, total) -> key.get(0).toString())
                .to("totals", Produced.with(Serdes.String(), Serdes.Long()));
        var app = new StreamsApp(builder.build(), settings());
        app.start();
        return app;
    }

    private Properties settings() {
        Properties settings = HourlyTotals.settings(address);
        settings.put("state.dir", directory.resolve("state").toString());
        return settings;
    }

    private void runToEnd() throws InterruptedException {
        try (StreamsApp app = start()) {
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
        }
    }

    private Map<String, Long> totals() {
        Map<String, Long> totals = new HashMap<>();
        try (TopicReader<String, Long> reader =
                TopicReader.open(log, "totals", new StringDeserializer(), new LongDeserializer())) {
            reader.readAll().forEach(total -> totals.put(total.key(), total.value()));
        }
        return totals;
    }
}
