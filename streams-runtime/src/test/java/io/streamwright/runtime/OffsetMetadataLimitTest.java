package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.client.LogProviders;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task with very many windows or repartition topics has more times than fit into offset metadata by name. */
@Tag("slow")
class OffsetMetadataLimitTest {
    private static final int BRANCHES = 200;
    private static final int FILTERS = 40;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyBranches_stayBelowOneKilobyte_andEmitEachWindowOnce(boolean repartitionsEach) {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 2);
            Topology topology = branches(orders, repartitionsEach, BRANCHES);

            orders.write(0, 110);
            run(harness, topology);
            orders.write(59, 60); // late
            orders.write(110, 170);
            run(harness, topology);

            assertThat(harness.read(orders.out(), new LongDeserializer()))
                    .extracting(ConsumerRecord::key)
                    .doesNotHaveDuplicates();
            assertThat(orders.counted()).isEqualTo(BRANCHES / FILTERS * 120);
        }
    }

    @Test
    void timesFitTheLimitOfTheLog_kafkaStreamsCanReadWhatEachStoreHasEmitted() throws InterruptedException {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 1);
            orders.write(0, 200);
            var builder = new StreamsBuilder();
            KGroupedStream<String, String> grouped =
                    builder.<String, String>stream(orders.in()).groupByKey();
            for (int store = 0; store < 30; store++) {
                grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count();
            }

            harness.runToEnd(
                    builder.build(),
                    "dsl.store.suppliers.class",
                    BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class.getName());

            assertThat(harness.log().topics().lastCommittedOffsets("app").values())
                    .singleElement()
                    .satisfies(offset -> assertThat(
                                    CommittedTime.decode(offset.metadata()).closings())
                            .hasSize(30));
        }
    }

    @Test
    void writerIsBusyWithOtherOutputs_doesNotHoldBackAnOutputThatItNeverWrites() {
        try (var harness = new AppHarness(directory)) {
            Orders orders = Orders.create(harness, 2);
            try (var app = start(harness, branches(orders, true, FILTERS), 2_000)) {
                for (int minute = 50; minute < 70; minute++) {
                    long timestamp = Orders.START_MS + minute * 60_000L;
                    harness.write(
                            orders.in(),
                            List.of(
                                    new ProducerRecord<>(orders.in(), 0, timestamp, "order-0", "customer"),
                                    new ProducerRecord<>(orders.in(), 1, timestamp, "order-1", "customer")));
                    commit(harness, app);
                }

                assertThat(orders.counted()).isEqualTo(20);
            }
        }
    }

    @Test
    @LongRuns.Only
    void brokerLimitIsTooSmall_failureNamesTheSetting() {
        try (KafkaBroker broker = KafkaBroker.start(Map.of("offset.metadata.max.bytes", "16"));
                var harness = new AppHarness(directory, LogProviders.installed(), broker.address())) {
            Orders orders = Orders.create(harness, 2);
            orders.write(0, 10);

            try (StreamsApp app = orders.start(true)) {
                assertThat(AppHarness.awaitFailure(app)).hasStackTraceContaining("raise its offset.metadata.max.bytes");
            }
        }
    }

    private static void run(AppHarness harness, Topology topology) {
        try (var app = start(harness, topology, 0)) {
            for (int commit = 0; commit < 12; commit++) {
                commit(harness, app);
            }
        }
    }

    private static ManualCommitApp start(AppHarness harness, Topology topology, long idleMs) {
        return new ManualCommitApp(
                topology, harness.settings("dsl.store.suppliers.class", AppHarness.IN_MEMORY), harness.log(), idleMs);
    }

    private static void commit(AppHarness harness, ManualCommitApp app) {
        for (int step = 0; step < 2; step++) {
            app.advance(500);
            app.run();
            app.sendCommits();
        }
        assertThat(app.stepped().takeFailure()).isEmpty();
        assertThat(harness.log().topics().lastCommittedOffsets("app").values())
                .allSatisfy(offset -> assertThat(offset.metadata()).hasSizeLessThan(1_000));
    }

    /** Each branch gets the orders of every 40th minute. Half of them suppress, and half emit on window close. */
    private static Topology branches(Orders orders, boolean repartitionsEach, int branches) {
        var builder = new StreamsBuilder();
        KStream<String, String> byCustomer = builder.<String, String>stream(orders.in())
                .map((order, customer) -> KeyValue.pair(customer, order.substring("order-".length())));
        KStream<String, String> shared = repartitionsEach ? byCustomer : byCustomer.repartition();
        for (int branch = 0; branch < branches; branch++) {
            int number = branch;
            TimeWindowedKStream<String, String> windows = shared.filter(
                            (customer, minute) -> Integer.parseInt(minute) % FILTERS == number % FILTERS)
                    .groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR));
            KTable<Windowed<String>, Long> finals = branch % 2 == 0
                    ? windows.emitStrategy(EmitStrategy.onWindowClose()).count()
                    : windows.count().suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
            finals.toStream((window, count) -> number + " " + window)
                    .to(orders.out(), Produced.valueSerde(Serdes.Long()));
        }
        return builder.build();
    }
}
