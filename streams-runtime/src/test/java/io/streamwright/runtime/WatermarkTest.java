package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsUncaughtExceptionHandler;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.VersionedKeyQuery;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("broker")
class WatermarkTest {
    private static final int RUNS = LongRuns.choose(1, 10);
    private static final Duration OUTAGE = Duration.ofSeconds(LongRuns.choose(1, 60));

    /** The orders of all hours but the last, which stays open. */
    private static final long IN_CLOSED_HOURS = 1_980;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 16})
    void backlog_isCountedWhole(int partitions) throws IOException {
        try (var harness =
                new AppHarness(directory, LogProviders.installed(), "embedded:" + directory.resolve("log"))) {
            assertCountedWhole(harness, partitions, 1);
        }
    }

    static Stream<Arguments> clusters() {
        return RUNS == 1
                ? Stream.of(Arguments.of(4, 3))
                : Stream.of(1, 2, 4, 16)
                        .flatMap(partitions -> Stream.of(Arguments.of(partitions, 1), Arguments.of(partitions, 3)));
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void backlogOnKafka_isCountedWhole(int partitions, int instances) throws IOException {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            assertCountedWhole(harness, partitions, instances);
        }
    }

    private void assertCountedWhole(AppHarness harness, int partitions, int instances) throws IOException {
        for (int run = 0; run < RUNS; run++) {
            Orders orders = Orders.create(harness, partitions);
            try (Closer closer = Closer.create()) {
                List<StreamsApp> apps = new ArrayList<>();
                for (int instance = 0; instance < instances; instance++) {
                    StreamsApp app = orders.start(
                            false,
                            "state.dir",
                            directory.resolve("instance-" + instance).toString(),
                            "consumer.heartbeat.interval.ms",
                            "100");
                    closer.register(app::close);
                    apps.add(app);
                }
                await().atMost(LONG)
                        .until(() -> apps.stream().allMatch(app -> app.state() == StreamsApp.State.RUNNING));
                orders.write(0, Orders.COUNT);

                await().atMost(LONG)
                        .untilAsserted(() -> assertThat(orders.counted()).isEqualTo(Orders.COUNT));
            }
        }
    }

    @Test
    void withoutWatermarks_theFastestTaskMakesOrdersLate() throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            orders.write(0, Orders.COUNT);
            try (StreamsApp app = orders.start(false, "watermarks.enabled", "false")) {
                assertThat(app.awaitCaughtUp(LONG)).isTrue();
                assertThat(orders.counted())
                        .isLessThan(Orders.COUNT)
                        .isEqualTo(Orders.COUNT - app.progress().droppedRecords());
            }
        }
    }

    @Test
    void liveInput_closesEachHourWithoutWaitingForIdleness() {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            try (StreamsApp app = orders.start(true, "watermark.idle.ms", "3600000")) {
                orders.write(0, 40);
                for (int hour = 1; hour <= 5; hour++) {
                    orders.write(hour * 60 - 20, hour * 60 + 40);
                    await().atMost(LONG).until(orders::counted, Long.valueOf(hour * 60L)::equals);
                }
            }
        }
    }

    @Test
    void backlogAfterAnIdleShutdown_isCountedWhole() throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            for (int from : List.of(0, Orders.COUNT / 2)) {
                orders.write(from, from + Orders.COUNT / 2);
                try (StreamsApp app = orders.start(true, "watermark.idle.ms", "0")) {
                    assertThat(app.awaitCaughtUp(LONG)).isTrue();
                }
            }
            assertThat(orders.counted()).isEqualTo(IN_CLOSED_HOURS);
        }
    }

    @Test
    void failingTask_holdsTimeBackBeyondTheIdleTime() throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            orders.write(0, Orders.COUNT);
            var failing = new AtomicBoolean(true);
            try (StreamsApp app = orders.app(
                    true,
                    (order, customer) -> failIf(failing.get() && order.equals("order-0")),
                    "watermark.idle.ms",
                    "0")) {
                retryFailures(app);
                await().atMost(LONG).until(() -> app.progress().records() > Orders.COUNT);
                await().during(OUTAGE).atMost(LONG.plus(OUTAGE)).until(() -> orders.counted() == 0);

                failing.set(false);

                assertThat(app.awaitCaughtUp(LONG)).isTrue();
                assertThat(orders.counted()).isEqualTo(IN_CLOSED_HOURS);
            }
        }
    }

    @Test
    void versionedTable_keepsVersionsAheadOfTheWatermark_alsoInARestore() throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .selectKey((key, value) -> value)
                .toTable(Materialized.<String, String>as(
                        Stores.persistentVersionedKeyValueStore("rows", Duration.ofMillis(1))));
        Topology topology = builder.build();
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 4);
            harness.write(
                    "in", IntStream.range(0, 400).mapToObj(String::valueOf).toArray(String[]::new));
            for (int start = 0; start < 2; start++) {
                try (StreamsApp app = harness.app(topology, harness.settings("watermark.idle.ms", "0"))) {
                    app.cleanUp();
                    app.start();
                    assertThat(app.awaitCaughtUp(LONG)).isTrue();
                    for (int value = 1; value < 400; value += 2) {
                        assertThat(app.query(StateQueryRequest.inStore("rows")
                                                .withQuery(VersionedKeyQuery.withKey(String.valueOf(value))))
                                        .getOnlyPartitionResult())
                                .as("row %d", value)
                                .isNotNull();
                    }
                }
            }
        }
    }

    @Test
    void backlog_breaksNeitherABoundedSuppressionNorAProcessorThatReadsStreamTime() throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 2);
            orders.write(0, Orders.COUNT);
            ProcessorSupplier<String, String, String, String> stamp = () -> new ContextualProcessor<>() {
                @Override
                public void process(Record<String, String> order) {
                    context().forward(order.withTimestamp(context().currentStreamTimeMs()));
                }
            };
            var builder = new StreamsBuilder();
            builder.<String, String>stream(orders.in())
                    .repartition()
                    .process(stamp)
                    .groupBy((order, customer) -> customer)
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                    .count()
                    .suppress(Suppressed.untilWindowCloses(
                            Suppressed.BufferConfig.maxRecords(20).shutDownWhenFull()))
                    .toStream((window, count) -> window.toString())
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));

            harness.runToEnd(builder.build(), "watermark.idle.ms", "0");

            assertThat(orders.counted()).isEqualTo(IN_CLOSED_HOURS);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 7, 7", "1, 8, 2000", "4, 8, 2000"})
    void aggregateWithTimeToLive_startsOverOnlyAfterAGap(int partitions, int minutes, long expected)
            throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, partitions);
            orders.write(0, Orders.COUNT); // each customer orders every 7 minutes
            var builder = new StreamsBuilder();
            builder.<String, String>stream(orders.in())
                    .groupBy((order, customer) -> customer)
                    .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                            .withTimeToLive(Duration.ofMinutes(minutes)))
                    .toStream()
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));

            harness.runToEnd(builder.build(), "watermark.idle.ms", "0");

            assertThat(orders.counted()).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aggregateWithTimeToLive_continuesIntoASecondBacklog(boolean restarts) throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            var builder = new StreamsBuilder();
            builder.<String, String>stream(orders.in())
                    .groupBy((order, customer) -> "all")
                    .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                            .withTimeToLive(Duration.ofSeconds(61)))
                    .toStream()
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));
            Topology topology = builder.build();
            for (List<Integer> starts : restarts ? List.of(List.of(0), List.of(101)) : List.of(List.of(0, 101))) {
                try (StreamsApp app = harness.app(
                        topology, harness.settings("watermark.idle.ms", "0", "commit.interval.ms", "200"))) {
                    app.start();
                    for (int from : starts) {
                        app.pause();
                        orders.write(from, from + 101);
                        app.resume();
                        assertThat(app.awaitCaughtUp(LONG)).isTrue();
                    }
                }
            }
            assertThat(orders.counted()).isEqualTo(202);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void mergedSourceWhoseProducerIsBehind_isNotLate(int partitions) {
        try (var harness = new AppHarness(directory)) {
            Orders fast = Orders.create(harness, partitions);
            Orders slow = Orders.create(harness, partitions);
            var builder = new StreamsBuilder();
            builder.<String, String>stream(fast.in())
                    .merge(builder.stream(slow.in()))
                    .groupBy((order, customer) -> customer)
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                    .count()
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                    .toStream((window, count) -> window.toString())
                    .to(fast.out(), Produced.valueSerde(Serdes.Long()));
            try (StreamsApp app = harness.app(builder.build(), harness.settings("watermark.idle.ms", "3600000"))) {
                app.start();
                fast.write(0, 220);
                slow.write(0, 100);
                await().atMost(LONG).until(() -> fast.counted() > 0);

                slow.write(100, 220);

                await().atMost(LONG).until(fast::counted, Long.valueOf(2 * 180)::equals);
            }
        }
    }

    @Test
    void joinWithGrace_waitsForTheWatermarkOfItsTable() {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            Orders versions = Orders.create(harness, 4);
            var builder = new StreamsBuilder();
            KTable<String, String> latestOrders = builder.<String, String>stream(versions.in())
                    .map((order, customer) -> KeyValue.pair(customer, order))
                    .toTable(Materialized.as(Stores.persistentVersionedKeyValueStore("latest", Orders.HOUR)));
            builder.<String, String>stream(orders.in())
                    .map((order, customer) -> KeyValue.pair(customer, order))
                    .leftJoin(
                            latestOrders,
                            (order, latest) -> order.equals(latest) ? 1L : 0L,
                            Joined.<String, String, String>as("as-of").withGracePeriod(Duration.ofMinutes(1)))
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));
            try (StreamsApp app = harness.app(builder.build(), harness.settings("watermark.idle.ms", "3600000"))) {
                app.start();
                orders.write(0, 220);
                versions.write(0, 100);
                await().atMost(LONG)
                        .until(() -> !harness.read(orders.out(), new LongDeserializer())
                                .isEmpty());

                versions.write(100, 220);

                Callable<List<Long>> matches = () -> harness.read(orders.out(), new LongDeserializer()).stream()
                        .map(ConsumerRecord::value)
                        .toList();
                assertThat(await().atMost(LONG).until(matches, all -> all.size() >= 180))
                        .containsOnly(1L);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsReleasedByAPunctuation_areNotLate(boolean repartitionsAgain) throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 4);
            orders.write(0, Orders.COUNT);
            var builder = new StreamsBuilder();
            KStream<String, String> released = builder.<String, String>stream(orders.in())
                    .selectKey((order, customer) -> customer)
                    .repartition()
                    .processValues(HoldOddMinutes::new);
            (repartitionsAgain ? released.repartition() : released)
                    .groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                    .count()
                    .toStream((window, count) -> window.toString())
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));

            harness.runToEnd(builder.build(), "watermark.idle.ms", "0");

            assertThat(orders.counted()).isEqualTo(Orders.COUNT);
        }
    }

    /** Holds the records of odd minutes until stream time reaches them. */
    private static final class HoldOddMinutes extends ContextualFixedKeyProcessor<String, String, String> {
        private final List<FixedKeyRecord<String, String>> held = new ArrayList<>();

        @Override
        public void init(FixedKeyProcessorContext<String, String> context) {
            super.init(context);
            context.schedule(Duration.ofMillis(1), PunctuationType.STREAM_TIME, time -> {
                held.stream()
                        .filter(record -> record.timestamp() <= context.currentStreamTimeMs())
                        .forEach(context::forward);
                held.removeIf(record -> record.timestamp() <= time);
            });
        }

        @Override
        public void process(FixedKeyRecord<String, String> record) {
            if (record.timestamp() / 60_000 % 2 == 1) {
                held.add(record);
            } else {
                context().forward(record);
            }
        }
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new IllegalStateException("injected");
        }
    }

    private static void retryFailures(StreamsApp app) {
        app.setUncaughtExceptionHandler(
                failure -> StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.REPLACE_THREAD);
        app.start();
    }
}
