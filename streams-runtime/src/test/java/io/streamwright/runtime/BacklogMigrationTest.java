package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application moves from Kafka Streams with unread input and repartitioned records, and back in the same state. */
@Tag("broker")
class BacklogMigrationTest {
    @TempDir
    private Path directory;

    @Test
    void everyOrder_isCountedOnce() throws InterruptedException {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            // Kafka Streams gets orders of a single hour each time, because it would drop those of a longer backlog.
            Orders orders = Orders.create(harness, 2);
            orders.write(0, 20);
            runOnKafkaStreams(orders, "100", () -> orders.counted() == 20, new AtomicInteger());
            orders.write(20, 40);
            var read = new AtomicInteger();
            runOnKafkaStreams(orders, "300000", () -> read.get() == 20, read);
            assertThat(orders.counted())
                    .as("the rest waits in the repartition topic")
                    .isLessThan(40);

            orders.write(40, 1_990);
            try (StreamsApp app = orders.start(false)) {
                assertThat(app.awaitCaughtUp(LONG)).isTrue();
            }
            assertThat(orders.counted()).isEqualTo(1_990);
            orders.write(1_990, 2_010);
            try (StreamsApp app =
                    orders.start(false, "commit.interval.ms", "300000", "producer.transaction.timeout.ms", "600000")) {
                await().atMost(LONG).until(() -> app.progress().records() == 20);
            }
            assertThat(orders.counted())
                    .as("the rest waits in the repartition topic")
                    .isEqualTo(1_990);

            orders.write(2_010, 2_030);
            runOnKafkaStreams(orders, "100", () -> orders.counted() >= 2_030, new AtomicInteger());
            assertThat(orders.counted()).isEqualTo(2_030);
        }
    }

    private static void runOnKafkaStreams(
            Orders orders, String commitIntervalMs, Callable<Boolean> done, AtomicInteger read) {
        var builder = new org.apache.kafka.streams.StreamsBuilder();
        builder.<String, String>stream(orders.in())
                .peek((order, customer) -> read.incrementAndGet())
                .groupBy((order, customer) -> customer)
                .windowedBy(org.apache.kafka.streams.kstream.TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                .count()
                .toStream(
                        (window, count) -> window.key() + "@" + window.window().start())
                .to(orders.out(), org.apache.kafka.streams.kstream.Produced.valueSerde(Serdes.Long()));
        Properties settings = orders.settings(
                "processing.guarantee",
                "exactly_once_v2",
                "commit.interval.ms",
                commitIntervalMs,
                "producer.transaction.timeout.ms",
                "600000");
        try (var streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            await().atMost(LONG).until(done);
            assertThat(streams.close(
                            CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                                    .withTimeout(LONG)))
                    .isTrue();
        }
    }
}
