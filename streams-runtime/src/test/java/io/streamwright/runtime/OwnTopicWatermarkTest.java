package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindows;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Event time in a topic of the user's that the application writes and reads again. */
class OwnTopicWatermarkTest {
    /** The orders of all hours but the last, which stays open. */
    private static final long IN_CLOSED_HOURS = 1_980;

    private final StreamsBuilder builder = new StreamsBuilder();

    private AppHarness harness;
    private Orders orders;

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(directory);
        orders = Orders.create(harness, 4);
        harness.createTopic("by-customer", 3);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"once", "twice", "then repartition"})
    void backlogPassesTheTopic_isCountedWhole(String way) throws InterruptedException {
        harness.createTopic("again", 5);
        builder.<String, String>stream(orders.in())
                .selectKey((_, customer) -> customer)
                .to("by-customer");
        KStream<String, String> read = builder.stream("by-customer");
        if (way.equals("twice")) {
            read.selectKey((customer, _) -> customer + "'").to("again");
            read = builder.stream("again");
        }
        countFinalHours(way.equals("then repartition") ? read.repartition() : read);

        for (int from : List.of(0, Orders.COUNT / 2)) {
            orders.write(from, from + Orders.COUNT / 2);
            run();
        }

        assertThat(orders.counted()).isEqualTo(IN_CLOSED_HOURS);
    }

    @ParameterizedTest
    @ValueSource(longs = {-10, 10})
    void extractorGivesOtherTimestamps_windowsCloseByThose(long shiftHours) throws InterruptedException {
        builder.<String, String>stream(orders.in())
                .selectKey((_, customer) -> customer)
                .to("by-customer");
        countFinalHours(builder.stream(
                "by-customer", Consumed.with((record, _) -> record.timestamp() + shiftHours * Orders.HOUR.toMillis())));
        try (StreamsApp app = harness.app(builder.build(), orders.settings("watermark.idle.ms", "0"))) {
            app.start();
            for (int hour = 0; hour < 3; hour++) {
                orders.write(hour * 60, hour * 60 + 60);
                assertThat(app.awaitCaughtUp(LONG)).isTrue();
            }
        }

        assertThat(orders.counted()).isEqualTo(120);
    }

    @Test
    void onlyAnotherProducerWrites_itsWindowsClose() {
        builder.<String, String>stream(orders.in()).to("by-customer");
        countFinalHours(builder.<String, String>stream("by-customer").repartition());
        harness.write(
                "by-customer",
                IntStream.range(0, 150)
                        .mapToObj(minute -> new ProducerRecord<>(
                                "by-customer", null, Orders.START_MS + minute * 60_000L, "customer", "order"))
                        .toList());

        try (StreamsApp app = harness.app(builder.build(), orders.settings("watermark.idle.ms", "100"))) {
            app.start();

            await().atMost(LONG).until(orders::counted, Long.valueOf(120)::equals);
        }
    }

    @Test
    void topicFeedsItself_timeFollowsItsRecords() throws InterruptedException {
        KStream<String, String> read = builder.stream(orders.in());
        read.filter((_, _) -> false).to(orders.in());
        countFinalHours(read.selectKey((_, customer) -> customer));
        orders.write(0, Orders.COUNT);

        run();

        assertThat(orders.counted()).isEqualTo(IN_CLOSED_HOURS);
    }

    private void countFinalHours(KStream<String, String> byCustomer) {
        byCustomer
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count()
                .toStream((window, _) -> window.toString())
                .to(orders.out(), Produced.valueSerde(Serdes.Long()));
    }

    private void run() throws InterruptedException {
        try (StreamsApp app = harness.app(builder.build(), orders.settings("watermark.idle.ms", "0"))) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
    }
}
