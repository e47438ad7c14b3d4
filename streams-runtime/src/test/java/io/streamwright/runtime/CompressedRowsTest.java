package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.KafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.LogProviders;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads topics that are larger than the heap, but compressed fit into a few fetches. Run it with {@code -Xmx256m} or {@code -Xmx128m}. */
@LongRuns.Only
@Tag("broker")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class CompressedRowsTest extends RestoreFixture {
    private static final int SMALL_ROWS = 10_000;
    private static final String FIELD = "{\"state\": \"active\"},";

    @ParameterizedTest
    @CsvSource({"32,6000,60000,false", "1,6000,60000,false", "1,6000,60000,true", "2,600,500000,false"})
    void largeRowsAfterSmallOnes_areProcessedRestoredAndSaved(
            int partitions, int rows, int rowBytes, boolean hasSupplier) throws InterruptedException {
        String address = KafkaBroker.shared().address();
        harness = new AppHarness(directory, LogProviders.installed(), address);
        harness.createTopic(input, partitions);
        String large = FIELD.repeat(rowBytes / FIELD.length());
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        address,
                        "compression.type",
                        "zstd",
                        "buffer.memory",
                        8 << 20,
                        "max.in.flight.requests.per.connection",
                        1),
                new StringSerializer(),
                new StringSerializer())) {
            for (int row = 0; row < SMALL_ROWS + rows; row++) {
                var _ = producer.send(new ProducerRecord<>(input, "key-" + row, row < SMALL_ROWS ? FIELD : large));
            }
        }

        for (String disk : List.of("first", "empty")) {
            var builder = new StreamsBuilder();
            builder.<String, String>stream(input).groupByKey().reduce(String::concat, Materialized.as(STORE));
            KafkaClientSupplier clients =
                    hasSupplier ? new DefaultKafkaClientSupplier() {} : new DefaultKafkaClientSupplier();
            try (var app =
                    new StreamsApp(builder.build(), settings(disk, "compression.type", "zstd"), clients, Time.SYSTEM)) {
                app.start();
                assertThat(app.awaitCaughtUp(Duration.ofMinutes(3))).isTrue();
                ReadOnlyKeyValueStore<String, String> store = store(app, STORE);
                for (int row = 0; row < SMALL_ROWS + rows; row++) {
                    assertThat(store.get("key-" + row)).isEqualTo(row < SMALL_ROWS ? FIELD : large);
                }
            }
        }
        assertThat(Savepoints.of(settings("empty"))
                        .create(directory.resolve("backup"))
                        .directory())
                .isNotEmptyDirectory();
    }
}
