package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When upstream tasks count as idle, by a manual clock. */
@Tag("slow")
class WatermarkIdleTest {
    private static final int PARTITIONS = 4;
    private static final long IDLE_MS = 10_000;
    private static final long STEP_MS = 250;

    /** Allows for the commits that pass time from one sub-topology to the next. */
    private static final long COMMITS_MS = 3_000;

    /** The way from the source to the last repartition. */
    enum Route {
        DIRECT,
        TWO_REPARTITIONS,
        PROCESSOR,
        TWO_PROCESSORS,
        MERGE,
        TABLE_JOIN,
        FOREIGN_KEY_JOIN
    }

    /** Where a result waits for a record that passes a filter, before it meets the unfiltered records. */
    enum Holder {
        SAME_TASK,
        PREVIOUS_TASK,
        EARLIER_TASK,
        DELAY
    }

    private AppHarness harness;
    private Orders orders;

    @BeforeEach
    void createTopics(@TempDir Path directory) {
        harness = new AppHarness(directory);
        orders = Orders.create(harness, PARTITIONS);
        harness.createTopic("empty", PARTITIONS);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @ParameterizedTest
    @EnumSource
    void endedPartitions_delayFinalResultsByTheIdleTimeOnce(Route route) {
        var builder = new StreamsBuilder();
        countByHour(routed(route, builder.stream(orders.in()), builder));
        orders.write(0, 61); // only one partition gets a record of the second hour
        try (ManualCommitApp app = start(builder)) {
            assertThat(runUntil(app, () -> orders.counted() == 60)).isBetween(IDLE_MS, IDLE_MS + COMMITS_MS);
        }
    }

    @ParameterizedTest
    @EnumSource
    void unmatchedResultsOfAnIdleJoin_areNotLateWhenItsInputResumes(Route route) {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream(orders.in());
        KStream<String, String> joined = in.leftJoin(
                in.filter((order, customer) -> order.equals("order-60")),
                (customer, match) -> customer,
                JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(20)));
        countByHour(routed(route, joined, builder));
        orders.write(0, 61); // the last order is matched at once, and the 20 before it wait
        try (ManualCommitApp app = start(builder)) {
            runUntil(app, () -> app.nowMs() >= 5 * IDLE_MS);
            assertThat(orders.counted()).isZero();

            orders.write(61, 110);

            runUntil(app, () -> orders.counted() == 60);
        }
    }

    @ParameterizedTest
    @EnumSource
    void heldResultMeetsItsOwnSource_isNotLateAfterAPause(Holder holder) {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream(orders.in());
        KStream<String, String> moved = in.repartition();
        countByHour(
                switch (holder) {
                    case SAME_TASK -> lastOfEachHour(kept(moved)).merge(moved);
                    case PREVIOUS_TASK ->
                        lastOfEachHour(kept(moved)).repartition().merge(in);
                    case EARLIER_TASK ->
                        lastOfEachHour(kept(in).repartition())
                                .repartition()
                                .repartition()
                                .merge(in);
                    case DELAY ->
                        kept(in).repartition()
                                .delay(Delayed.inEventTime(Duration.ofMinutes(1)))
                                .repartition()
                                .merge(in);
                });
        write(0, "kept", 10);
        write(0, "dropped", 200);
        write(0, "dropped", 210);
        try (ManualCommitApp app = start(builder)) {
            runUntil(app, () -> app.nowMs() >= 3 * IDLE_MS);

            write(0, "kept", 500);

            runUntil(app, () -> orders.counted() >= 3);
            long closedAtMs = app.nowMs();
            runUntil(app, () -> app.nowMs() >= closedAtMs + COMMITS_MS);
            assertThat(orders.counted()).as("three records and the held result").isEqualTo(4);
        }
    }

    @Test
    void heldResultMeetsAnotherSource_holdsTimeOnlyUntilItsOwnIsIdle() {
        var builder = new StreamsBuilder();
        countByHour(lastOfEachHour(builder.<String, String>stream("empty").repartition())
                .repartition()
                .merge(builder.stream(orders.in())));
        harness.write("empty", List.of(new ProducerRecord<>("empty", null, 0L, "held", "held")));
        write(0, "first", 10);
        write(0, "second", 200);
        try (ManualCommitApp app = start(builder)) {
            assertThat(runUntil(app, () -> orders.counted() == 1)).isGreaterThanOrEqualTo(IDLE_MS);
        }
    }

    @Test
    void resultHeldInAnIdlePartitionBehindOneSourcePartition_doesNotStopTheOthers() {
        harness.createTopic("narrow", 1);
        var builder = new StreamsBuilder();
        countByHour(lastOfEachHour(
                builder.<String, String>stream("narrow").repartition(Repartitioned.numberOfPartitions(PARTITIONS))));
        for (int step = 0; step < 4; step++) {
            String key = keyIn(Math.min(step, 1), "order");
            harness.write("narrow", List.of(new ProducerRecord<>("narrow", null, step * 200L * 60_000, key, "any")));
        }
        try (ManualCommitApp app = start(builder)) {
            assertThat(runUntil(app, () -> orders.counted() > 0)).isGreaterThanOrEqualTo(IDLE_MS);
        }
    }

    @Test
    void branchThatNoRecordHasReached_followsItsOwnSource() {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream(orders.in());
        countByHour(lastOfEachHour(kept(in).repartition()).repartition().merge(in));
        write(0, "dropped", 10);
        write(0, "dropped", 200);
        try (ManualCommitApp app = start(builder)) {
            assertThat(runUntil(app, () -> orders.counted() == 1)).isGreaterThanOrEqualTo(IDLE_MS);
        }
    }

    @Test
    void joinWithAnIdleSide_emitsUnmatchedResultsInPartitionsWithoutNewRecords() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(orders.in())
                .repartition()
                .leftJoin(
                        builder.<String, String>stream("empty").repartition(),
                        (customer, none) -> 1L,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMinutes(30)))
                .to(orders.out(), Produced.valueSerde(Serdes.Long()));
        orders.write(0, 20);
        orders.write(100, 101);
        try (ManualCommitApp app = start(builder)) {
            assertThat(runUntil(app, () -> orders.counted() == 20)).isBetween(IDLE_MS, IDLE_MS + COMMITS_MS);
        }
    }

    /** The suppression shares a store with a join that it feeds through a repartition topic. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suppression_doesNotWaitForItsOwnResults(boolean byForeignKey) {
        var builder = new StreamsBuilder();
        KTable<String, String> limited = builder.<String, String>table(orders.in())
                .suppress(Suppressed.untilTimeLimit(Orders.HOUR, Suppressed.BufferConfig.unbounded()));
        KStream<String, Long> joined = byForeignKey
                ? limited.leftJoin(builder.<String, String>table("empty"), customer -> customer, (customer, none) -> 1L)
                        .toStream()
                : limited.toStream().repartition().join(limited, (customer, row) -> 1L);
        joined.to(orders.out(), Produced.valueSerde(Serdes.Long()));
        try (ManualCommitApp app = start(builder)) {
            for (int hour = 0; hour < 10; hour++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    write(partition, "order-" + hour, 60 * hour);
                }
                long nextMs = app.nowMs() + IDLE_MS / 2;
                runUntil(app, () -> app.nowMs() >= nextMs);
            }

            assertThat(orders.counted()).isEqualTo(9 * PARTITIONS);
        }
    }

    @ParameterizedTest
    @EnumSource
    void timestampInMicroseconds_makesNoRecordLateBehindARepartition(Route route) {
        var builder = new StreamsBuilder();
        countByHour(routed(route, builder.stream(orders.in()), builder));
        try (ManualCommitApp app = start(builder)) {
            orders.write(0, 30);
            harness.write(
                    orders.in(),
                    List.of(new ProducerRecord<>(orders.in(), null, Orders.START_MS * 1_000, "absurd", "customer-0")));
            runUntil(app, () -> app.nowMs() >= 3 * IDLE_MS);

            orders.write(30, 61);

            runUntil(app, () -> app.nowMs() >= 5 * IDLE_MS);
            assertThat(orders.counted()).isEqualTo(60);
            assertThat(app.stepped().tasks()).allMatch(task -> task.status().settled());
        }
    }

    @Test
    void filteredRecordFromTheFuture_doesNotMakeSilentTasksLookBehind() {
        var builder = new StreamsBuilder();
        countByHour(builder.<String, String>stream(orders.in()).filterNot((key, order) -> order.equals("dropped")));
        try (ManualCommitApp app = start(builder)) {
            write(0, "dropped", 10_000);
            for (int minute = 0; minute < 120; minute += 10) {
                write(0, "kept", minute);
                write(1, "dropped", minute);
                long nextMs = app.nowMs() + IDLE_MS / 2;
                runUntil(app, () -> app.nowMs() >= nextMs);
            }

            assertThat(orders.counted()).isEqualTo(6);
        }
    }

    @Test
    void tasksWithoutRecords_commitRarely_untilAWindowCloses() {
        var builder = new StreamsBuilder();
        countByHour(builder.stream(orders.in()));
        IntStream.range(0, 20).forEach(customer -> write(0, "first", "customer-" + customer, 0));
        try (ManualCommitApp app = start(builder)) {
            runUntil(app, () -> app.nowMs() >= 2 * IDLE_MS);
            long before = fewestCommits(app);
            for (int minute = 10; minute < 50; minute++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    write(partition, "order-" + minute, "busy", minute - partition);
                }
                long nextMs = app.nowMs() + STEP_MS;
                runUntil(app, () -> app.nowMs() >= nextMs);
            }
            assertThat(fewestCommits(app) - before)
                    .as("in 40 steps of the watermark")
                    .isBetween(1L, 5L);

            for (int partition = 0; partition < PARTITIONS; partition++) {
                write(partition, "last", "busy", 70 - partition);
            }

            long writtenAtMs = app.nowMs();
            assertThat(runUntil(app, () -> orders.counted() == 20 + 40 * PARTITIONS) - writtenAtMs)
                    .isLessThanOrEqualTo(4 * STEP_MS);
        }
    }

    private static long fewestCommits(ManualCommitApp app) {
        return app.stepped().tasks().stream()
                .mapToLong(task -> task.status().transactions().commits())
                .min()
                .orElseThrow();
    }

    private void write(int partition, String order, int minute) {
        write(partition, order, order, minute);
    }

    private void write(int partition, String order, String customer, int minute) {
        String key = keyIn(partition, order);
        harness.write(orders.in(), List.of(new ProducerRecord<>(orders.in(), null, minute * 60_000L, key, customer)));
    }

    private static String keyIn(int partition, String order) {
        return IntStream.iterate(0, suffix -> suffix + 1)
                .mapToObj(suffix -> order + "-" + suffix)
                .filter(candidate -> KeyPartitioner.partition(candidate.getBytes(UTF_8), PARTITIONS) == partition)
                .findFirst()
                .orElseThrow();
    }

    private static KStream<String, String> routed(Route route, KStream<String, String> in, StreamsBuilder builder) {
        return switch (route) {
            case DIRECT -> in;
            case TWO_REPARTITIONS -> in.repartition(Repartitioned.numberOfPartitions(3));
            case PROCESSOR -> routed(Route.TWO_REPARTITIONS, in, builder).processValues(Forward::new);
            case TWO_PROCESSORS ->
                routed(Route.PROCESSOR, in, builder).repartition().processValues(Forward::new);
            case MERGE -> in.repartition().merge(builder.stream("empty"));
            case TABLE_JOIN ->
                in.map(KeyValue::pair).leftJoin(builder.<String, String>table("empty"), (customer, none) -> customer);
            case FOREIGN_KEY_JOIN ->
                in.toTable()
                        .leftJoin(
                                builder.<String, String>table("empty"),
                                customer -> customer,
                                (customer, none) -> customer)
                        .toStream();
        };
    }

    private static KStream<String, String> kept(KStream<String, String> all) {
        return all.filterNot((key, order) -> order.equals("dropped"));
    }

    private static KStream<String, String> lastOfEachHour(KStream<String, String> all) {
        return all.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                .reduce((earlier, later) -> later)
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, last) -> window.key());
    }

    private void countByHour(KStream<String, String> customersByOrder) {
        customersByOrder
                .groupBy((order, customer) -> customer, Grouped.as("customers"))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Orders.HOUR))
                .count()
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.toString())
                .to(orders.out(), Produced.valueSerde(Serdes.Long()));
    }

    private ManualCommitApp start(StreamsBuilder builder) {
        return new ManualCommitApp(
                builder.build(),
                harness.settings("dsl.store.suppliers.class", AppHarness.IN_MEMORY),
                harness.log(),
                IDLE_MS);
    }

    /** Returns the time of the manual clock at which the condition held. */
    private long runUntil(ManualCommitApp app, BooleanSupplier condition) {
        for (long endMs = app.nowMs() + 6 * IDLE_MS; !condition.getAsBoolean(); app.advance(STEP_MS)) {
            assertThat(app.nowMs()).as("with %d counted", orders.counted()).isLessThan(endMs);
            app.run();
            app.sendCommits();
            app.run();
        }
        return app.nowMs();
    }

    private static final class Forward extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            context().forward(record);
        }
    }
}
