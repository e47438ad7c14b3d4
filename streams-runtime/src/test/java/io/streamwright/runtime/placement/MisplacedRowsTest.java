package io.streamwright.runtime.placement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.KafkaNames;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each of 100 customers has one order, whose value is the customer's key. */
final class MisplacedRowsTest {
    private static final int PARTITIONS = 4;
    private static final int CUSTOMERS = 100;

    /** Reads keys with or without blanks, and writes them without. */
    private static final Serde<String> COMPACT =
            Serdes.serdeFrom((_, key) -> key.getBytes(UTF_8), (_, bytes) -> new String(bytes, UTF_8).replace(" ", ""));

    @Test
    @Tag("slow")
    void tableOfAnotherPartitioner_stopsAlsoAfterARestart_andTheRemedyFindsAll(@TempDir Path directory)
            throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);

            assertStops(harness, join(MisplacedRowsTest::rekeyed));
            assertStops(harness, join(MisplacedRowsTest::rekeyed));

            followRemedy(harness);
        }
    }

    @Test
    @Tag("slow")
    @KafkaNames.Replacement
    void keysAreSpelledDifferently_stopsAndTheRemedyFindsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key.replace(":", ": "), MisplacedRowsTest::murmur);
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);

            assertStops(harness, join(MisplacedRowsTest::rekeyed));

            followRemedy(harness);
        }
    }

    @Test
    @Tag("slow")
    void streamOfTheDefaultPartitionerComesAfterARestart_stops(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            harness.runToEnd(join(MisplacedRowsTest::direct));
            write(harness, "orders", key -> key, MisplacedRowsTest::murmur);

            assertStops(harness, join(MisplacedRowsTest::direct));
        }
    }

    @Test
    @Tag("slow")
    void joinIsAddedToATableThatWasRead_stops(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            harness.runToEnd(withOrWithoutJoin(false));

            assertStops(harness, withOrWithoutJoin(true));
        }
    }

    @Test
    void joinIsAddedToAWellPlacedTable_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::murmur);
            harness.runToEnd(withOrWithoutJoin(false));
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);

            assertFindsAll(harness, withOrWithoutJoin(true));
        }
    }

    @Test
    @Tag("slow")
    void streamHasFewKeys_stops(@TempDir Path directory) {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            write(harness, "orders", MisplacedRowsTest::oneOfTen, MisplacedRowsTest::murmur);

            assertStops(harness, join(MisplacedRowsTest::direct));
        }
    }

    @Test
    void streamHasFewKeysAndTheTablesPartitioner_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            harness.runToEnd(join(MisplacedRowsTest::direct));
            write(harness, "orders", MisplacedRowsTest::oneOfTen, MisplacedRowsTest::crc);

            assertFindsAll(harness, join(MisplacedRowsTest::direct));
            harness.runToEnd(join(MisplacedRowsTest::direct));
        }
    }

    @Test
    @Tag("slow")
    void rightTableOfAForeignKeyJoinIsMisplaced_stops(@TempDir Path directory) {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);

            assertStops(harness, foreignKeyJoin());
        }
    }

    @Test
    void leftTableOfAForeignKeyJoinHasAnotherPartitioner_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::murmur);
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::crc);

            assertFindsAll(harness, foreignKeyJoin());
        }
    }

    @Test
    void bothSidesHaveTheOtherPartitioner_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            write(harness, "orders", key -> key, MisplacedRowsTest::crc);

            assertFindsAll(harness, join(MisplacedRowsTest::direct));
        }
    }

    @Test
    void repartitionHasTheTablesPartitioner_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);
            Repartitioned<String, String> alike =
                    Repartitioned.streamPartitioner((_, key, _, _) -> Optional.of(Set.of(crc(key))));

            assertFindsAll(
                    harness,
                    join((orders, customers) ->
                            direct(orders.selectKey((_, customer) -> customer).repartition(alike), customers)));
        }
    }

    @Test
    void tableIsInEveryPartition_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            IntStream.range(0, PARTITIONS)
                    .forEach(partition -> write(harness, "customers", key -> key.replace(":", ": "), _ -> partition));
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);

            assertFindsAll(harness, join(MisplacedRowsTest::rekeyed));
        }
    }

    @Test
    void tableWasWrittenAgainWithTheApplicationsKeys_findsAll(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key.replace(":", ": "), MisplacedRowsTest::crc);
            write(harness, "customers", key -> key, MisplacedRowsTest::murmur);
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);

            assertFindsAll(harness, join(MisplacedRowsTest::rekeyed));
        }
    }

    @Test
    void topicIsAccepted_runsWithMisses(@TempDir Path directory) throws InterruptedException {
        try (var harness = open(directory)) {
            write(harness, "customers", key -> key, MisplacedRowsTest::crc);
            write(harness, "orders", key -> "order of " + key, MisplacedRowsTest::murmur);

            harness.runToEnd(join(MisplacedRowsTest::rekeyed), "deployment.accepted.changes", "misplaced:customers");

            assertThat(harness.read("out")).hasSizeBetween(1, CUSTOMERS / 2);
        }
    }

    private static String oneOfTen(String customer) {
        return customer.replaceFirst("\\d(\\d)", "$1");
    }

    private static Topology withOrWithoutJoin(boolean joins) {
        var builder = new StreamsBuilder();
        KTable<String, String> customers =
                builder.table("customers", Consumed.with(COMPACT, null), Materialized.as("customers"));
        if (joins) {
            rekeyed(builder.stream("orders"), customers).to("out");
        }
        return builder.build();
    }

    private static int murmur(String key) {
        return KeyPartitioner.partition(key.getBytes(UTF_8), PARTITIONS);
    }

    private static int crc(String key) {
        var crc = new CRC32();
        crc.update(key.getBytes(UTF_8));
        return (int) (crc.getValue() % PARTITIONS);
    }

    private static KStream<String, String> rekeyed(KStream<String, String> orders, KTable<String, String> customers) {
        return direct(orders.selectKey((_, customer) -> customer), customers);
    }

    private static KStream<String, String> direct(KStream<String, String> orders, KTable<String, String> customers) {
        return orders.join(customers, (_, customer) -> customer);
    }

    private static Topology join(
            BiFunction<KStream<String, String>, KTable<String, String>, KStream<String, String>> joining) {
        var builder = new StreamsBuilder();
        joining.apply(builder.stream("orders"), builder.table("customers", Consumed.with(COMPACT, null)))
                .to("out");
        return builder.build();
    }

    private static Topology foreignKeyJoin() {
        var builder = new StreamsBuilder();
        builder.<String, String>table("orders")
                .join(
                        builder.<String, String>table("customers"),
                        customer -> customer,
                        (_, customer) -> customer,
                        Materialized.as("joined"))
                .toStream()
                .to("out");
        return builder.build();
    }

    private static void assertStops(AppHarness harness, Topology topology) {
        try (StreamsApp app = harness.app(topology, harness.settings())) {
            app.start();
            assertThat(AppHarness.awaitFailure(app))
                    .hasStackTraceContaining("stream(\"customers\").repartition().toTable()")
                    .hasStackTraceContaining("misplaced:customers");
        }
    }

    private static void followRemedy(AppHarness harness) throws InterruptedException {
        ApplicationReset.of(harness.settings())
                .readingAllInputs(StartingPoint.earliest())
                .run();
        var builder = new StreamsBuilder();
        KTable<String, String> customers = builder.stream("customers", Consumed.with(COMPACT, Serdes.String()))
                .repartition()
                .toTable();
        rekeyed(builder.stream("orders"), customers).to("out");

        assertFindsAll(harness, builder.build());
    }

    private static void assertFindsAll(AppHarness harness, Topology topology) throws InterruptedException {
        int earlier = harness.read("out").size();
        harness.runToEnd(topology);
        assertThat(harness.read("out")).hasSize(earlier + CUSTOMERS);
    }

    private static AppHarness open(Path directory) {
        var harness = new AppHarness(directory);
        harness.createTopic("customers", PARTITIONS);
        harness.createTopic("orders", PARTITIONS);
        harness.createTopic("out", 1);
        return harness;
    }

    /** Writes a record for each customer. Orders are later than customers. */
    private static void write(
            AppHarness harness, String topic, UnaryOperator<String> keyOf, ToIntFunction<String> partitioner) {
        try (TransactionalWriter writer =
                harness.log().openWriter(new WriterOptions("producer", AppHarness.LONG, AppHarness.LONG))) {
            writer.begin();
            for (int number = 0; number < CUSTOMERS; number++) {
                String customer = "{id:" + number + "}";
                String key = keyOf.apply(customer);
                writer.append(
                        new TopicPartition(topic, partitioner.applyAsInt(key)),
                        topic.equals("orders") ? 2 : 1,
                        key.getBytes(UTF_8),
                        customer.getBytes(UTF_8),
                        LogRecord.NO_HEADERS);
            }
            writer.commit().join();
        }
    }
}
