package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream-table join on a backlog finds the rows that it should. */
@Tag("broker")
final class JoinWaitsForTableTest {
    private static final int CUSTOMERS = 300;
    private static final long TODAY_MS = Orders.START_MS;
    private static final long LAST_MONTH_MS = TODAY_MS - Duration.ofDays(30).toMillis();

    private final String id = "app-" + UUID.randomUUID();
    private final String customers = id + "-customers";
    private final String orders = id + "-orders";
    private final String out = id + "-out";
    private final StreamsBuilder builder = new StreamsBuilder();

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "onKafka={0}")
    @ValueSource(booleans = {false, true})
    void rekeyedTable_hasItsEarlierRowsWhenTheStreamIsJoined(boolean onKafka) throws InterruptedException {
        KTable<String, String> table = builder.<String, String>stream(customers)
                .selectKey((row, customer) -> customer)
                .toTable();
        join(builder.stream(orders), table);
        try (var harness = onKafka
                ? new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address())
                : new AppHarness(directory)) {
            harness.createTopic(out, 1);
            write(harness, customers, "row-", TODAY_MS);
            write(harness, orders, "customer-", TODAY_MS + 60_000);

            harness.runToEnd(builder.build(), "application.id", id, "commit.interval.ms", "100");

            assertThat(harness.read(out).size()).isEqualTo(CUSTOMERS);
        }
    }

    @Test
    void streamOlderThanItsTable_hasItsUnmatchedRecordsCounted() throws InterruptedException {
        join(builder.stream(orders), builder.table(customers));
        try (var harness = new AppHarness(directory)) {
            harness.createTopic(out, 1);
            write(harness, customers, "customer-", TODAY_MS);
            write(harness, orders, "customer-", LAST_MONTH_MS);
            try (StreamsApp app = harness.app(builder.build(), harness.settings())) {
                app.start();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

                assertThat(harness.read(out)).isEmpty();
                await().atMost(AppHarness.LONG)
                        .untilAsserted(() -> assertThat(drops(app)).isEqualTo(CUSTOMERS));
            }
        }
    }

    /** The small buffer makes the task fetch the table many times. */
    @ParameterizedTest(name = "rekeysStream={0} rekeysTable={1}")
    @CsvSource({"false,false", "true,false", "false,true", "true,true"})
    void tableThatIsLoadedFirst_joinsAnOlderStream(boolean rekeysStream, boolean rekeysTable)
            throws InterruptedException {
        KStream<String, String> stream = builder.stream(orders);
        KTable<String, String> table = builder.table(
                customers, Consumed.with(Serdes.String(), Serdes.String()).withLoadFirst());
        join(
                rekeysStream ? stream.selectKey((order, customer) -> customer) : stream,
                rekeysTable ? table.toStream((row, customer) -> customer).toTable() : table);
        try (var harness = new AppHarness(directory)) {
            harness.createTopic(out, 1);
            write(harness, customers, rekeysTable ? "row-" : "customer-", TODAY_MS);
            write(harness, orders, rekeysStream ? "order-" : "customer-", LAST_MONTH_MS);

            harness.runToEnd(builder.build(), "buffered.records.per.partition", "10");

            assertThat(harness.read(out).size()).isEqualTo(CUSTOMERS);
        }
    }

    private static long drops(StreamsApp app) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("operator-drops-total"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    private void join(KStream<String, String> stream, KTable<String, String> table) {
        stream.join(table, (order, customer) -> order).to(out);
    }

    /** Writes a record for each customer, whose value is the customer. */
    private static void write(AppHarness harness, String topic, String keyPrefix, long firstMs) {
        harness.createTopic(topic, 3);
        harness.write(
                topic,
                IntStream.range(0, CUSTOMERS)
                        .mapToObj(number -> new ProducerRecord<>(
                                topic, null, firstMs + number, keyPrefix + number, "customer-" + number))
                        .toList());
    }
}
