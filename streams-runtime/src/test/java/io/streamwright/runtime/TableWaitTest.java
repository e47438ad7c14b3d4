package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.dsl.operator.join.JoinStreamTable;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.processor.TaskId;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A stream waits for the table that it is joined with. Each row and each order has its key as its value. */
@Tag("slow")
final class TableWaitTest {
    private static final int KEYS = 30;
    private static final long EARLY = 1_000;
    private static final long LATE = 1_000_000;
    private static final ValueJoiner<String, String, String> ROW = (order, row) -> row;

    /** Ways to derive a table from the topic "rows" without a repartition. */
    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    enum Local {
        SOURCE(builder -> builder.table("rows", loadFirst())),
        NOT_MATERIALIZED(builder -> builder.table("rows", loadFirst()).filter((key, row) -> true)),
        BEHIND_A_CACHE(builder -> builder.table("rows", loadFirst(), Materialized.as("cached"))
                .mapValues(row -> row, Materialized.as("derived"))),
        AGGREGATED(builder -> builder.stream("rows", loadFirst()).groupByKey().reduce((old, row) -> row)),
        JOINED(builder ->
                builder.table("rows", loadFirst()).leftJoin(builder.<String, String>table("other"), (row, no) -> row));

        private final Function<StreamsBuilder, KTable<String, String>> table;

        Local(Function<StreamsBuilder, KTable<String, String>> table) {
            this.table = table;
        }
    }

    /** Ways to derive a table from the stream of the topic "rows" through repartition topics. */
    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    enum Repartitioned {
        REKEYED((builder, rows) -> rekeyed(rows)),
        TWO_HOPS((builder, rows) ->
                rekeyed(rows.selectKey((key, row) -> "via-" + key).repartition())),
        AGGREGATED_AND_FILTERED((builder, rows) ->
                rows.groupBy((key, row) -> row).reduce((old, row) -> row).filter((key, row) -> true)),
        REGROUPED(
                (builder, rows) -> rows.toTable().groupBy(KeyValue::pair).reduce((old, row) -> row, (old, row) -> old)),
        JOINED((builder, rows) -> builder.<String, String>table("other").outerJoin(rekeyed(rows), ROW)),
        JOINED_BY_FOREIGN_KEY((builder, rows) ->
                rows.toTable().leftJoin(builder.<String, String>table("other"), row -> row, (row, none) -> row));

        private final BiFunction<StreamsBuilder, KStream<String, String>, KTable<String, String>> table;

        Repartitioned(BiFunction<StreamsBuilder, KStream<String, String>, KTable<String, String>> table) {
            this.table = table;
        }
    }

    private final StreamsBuilder builder = new StreamsBuilder();
    private AppHarness harness;

    @BeforeEach
    void openLog(@TempDir Path directory) {
        harness = new AppHarness(directory);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @ParameterizedTest
    @EnumSource
    void tableLoadedFirst_isJoinedWithOlderRecords(Local shape) {
        createTopics(1);
        orders().join(shape.table.apply(builder), ROW).to("out");
        write("orders", EARLY);
        write("rows", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactlyElementsOf(keys());
    }

    @Test
    void abortDuringTheFirstTransaction_loadsTheTableAgain() {
        createTopics(1);
        orders().join(Local.BEHIND_A_CACHE.table.apply(builder), ROW).to("out");
        write("orders", EARLY);
        write("rows", LATE);

        try (ManualCommitApp app = start(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, "1000")) {
            app.run();
            assertThat(app.processed()).isEqualTo(2 * KEYS);
            app.stepped().abort(new IllegalStateException("requested by the test"));
            app.finish();
            assertThat(app.processed()).isEqualTo(4 * KEYS);
        }

        assertThat(results()).containsExactlyElementsOf(keys());
    }

    @Test
    void rowsWrittenAfterTheStart_keepTimestampOrder_untilTheNextStart() {
        createTopics(1);
        orders().join(builder.table("rows", loadFirst()), ROW).to("out");
        write("rows", "a", "first", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
            write("rows", "a", "second", LATE + 1);
            write("orders", "a", "a", EARLY);
            app.finish();
        }
        write("rows", "a", "third", LATE + 2);
        write("orders", "a", "a", EARLY + 1);
        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactly("first", "third");
    }

    @Test
    void whileOneTableLoads_anotherKeepsTimestampOrder() {
        createTopics(1);
        orders().join(builder.table("rows", loadFirst()), ROW)
                .join(builder.<String, String>table("other"), ROW)
                .to("out");
        write("other", "a", "valid", EARLY - 1);
        write("orders", "a", "a", EARLY);
        write("other", "a", "future", EARLY + 1);
        write("rows", "a", "a", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactly("valid");
    }

    @ParameterizedTest
    @EnumSource
    void repartitionedTable_hasItsEarlierRows(Repartitioned shape) {
        createTopics(2);
        orders().join(shape.table.apply(builder, builder.stream("rows")), ROW).to("out");
        write("rows", EARLY);
        write("orders", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactlyInAnyOrderElementsOf(keys());
    }

    @ParameterizedTest
    @EnumSource
    void repartitionedTableLoadedFirst_isJoinedWithOlderRecords(Repartitioned shape) {
        createTopics(2);
        orders().join(shape.table.apply(builder, builder.stream("rows", loadFirst())), ROW)
                .to("out");
        write("rows", LATE);
        write("orders", EARLY);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactlyInAnyOrderElementsOf(keys());
    }

    @Test
    void repartitionedTableLoadedFirst_isAwaitedDespiteMaxTaskIdle() {
        createTopics(2);
        orders().join(rekeyed(builder.stream("rows", loadFirst())), ROW).to("out");
        write("rows", LATE);
        write("orders", EARLY);

        try (ManualCommitApp app = start(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG, "-1")) {
            app.finish();
        }

        assertThat(results()).containsExactlyInAnyOrderElementsOf(keys());
    }

    @Test
    void crashWhileTheStreamWaits_losesNoResult() {
        createTopics(2);
        orders().join(Repartitioned.TWO_HOPS.table.apply(builder, builder.stream("rows")), ROW)
                .to("out");
        write("rows", EARLY);
        write("orders", LATE);
        try (ManualCommitApp app = start()) {
            app.processAndStartCommit();
            app.sendCommits();
            app.run();
            assertThat(app.task().status().tableWait()).isPresent();
        }

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactlyInAnyOrderElementsOf(keys());
    }

    @Test
    void tableWithOneWriter_keepsTimestampOrder() throws InterruptedException {
        createTopics(1);
        orders().join(builder.<String, String>stream("rows").repartition().toTable(), ROW)
                .to("out");
        write("rows", "a", "valid", EARLY - 1);
        write("orders", "a", "a", EARLY);
        write("rows", "a", "future", EARLY + 1);

        harness.runToEnd(builder.build());

        assertThat(results()).containsExactly("valid");
    }

    @Test
    void tableThatItsStreamFeeds_isNotAwaited() {
        createTopics(2);
        KStream<String, String> orders = orders();
        orders.leftJoin(rekeyed(orders.repartition()), (order, row) -> order).to("out");
        write("orders", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).hasSize(KEYS);
    }

    @Test
    void streamsThatFeedEachOthersTable_doNotWaitForEachOther() {
        createTopics(2);
        KStream<String, String> orders = orders();
        KStream<String, String> rows = builder.stream("rows");
        orders.join(rekeyed(rows), ROW).to("out");
        rows.join(rekeyed(orders), ROW).to("other");
        write("rows", EARLY);
        write("orders", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactlyInAnyOrderElementsOf(keys());
    }

    @Test
    void tableBuiltByAJoinThatWaits_isAwaitedByTheNextJoin() {
        createTopics(2);
        KTable<String, String> enriched = builder.<String, String>stream("other")
                .join(rekeyed(builder.stream("rows")), ROW)
                .toTable();
        KStream<String, String> joined = orders().join(enriched, ROW);
        joined.to("out");
        // The orders feed an awaited topic, so they may overtake other waiting streams.
        builder.<String, String>stream("more").join(rekeyed(joined), ROW);
        write("rows", EARLY);
        write("other", EARLY + 1);
        write("orders", LATE);

        try (ManualCommitApp app = start()) {
            app.finish();
        }

        assertThat(results()).containsExactlyInAnyOrderElementsOf(keys());
    }

    @ParameterizedTest
    @CsvSource({"max.task.idle.ms, -1", "watermarks.enabled, false"})
    void waitingSwitchedOff_joinsBeforeTheRowsAreCommitted(String setting, String value) {
        createTopics(2);
        orders().join(rekeyed(builder.stream("rows")), ROW).to("out");
        write("rows", EARLY);
        write("orders", LATE);

        try (ManualCommitApp app = start(setting, value)) {
            app.finish();

            assertThat(unmatched(app)).isEqualTo(KEYS);
        }
    }

    @Test
    void stalledUpstreamTask_isNamedInTheStatus() {
        createTopics(1);
        var gate = new StandstillFixture.Gate();
        orders().join(rekeyed(builder.<String, String>stream("rows").peek((key, row) -> gate.pass())), ROW);
        write("rows", EARLY);
        write("orders", LATE);

        try (StreamsApp app = harness.app(builder.build(), harness.settings("num.stream.threads", "2"));
                gate) {
            app.start();

            StandstillFixture.awaitWait(
                    app,
                    new TaskId(0, 0),
                    Wait.Kind.TABLE,
                    "Holds the records of orders-0 back until the table in app-.*-repartition-0 has the rows that"
                            + " precede them; upstream task 1_0 has 31 offsets of rows-0 to go\\.");
        }
    }

    @Test
    void loadFirstBehindARepartition_isRefusedWithoutWatermarks() {
        orders().join(rekeyed(builder.stream("rows", loadFirst())), ROW);

        assertThatThrownBy(() -> start(StreamsConfig.WATERMARKS_ENABLED_CONFIG, "false"))
                .isInstanceOf(TopologyException.class)
                .hasMessageContainingAll("withLoadFirst()", "watermarks.enabled");
    }

    @Test
    void loadFirstOnTheStream_isRefused() {
        builder.stream("orders", loadFirst()).join(builder.<String, String>table("rows"), ROW);

        assertThatThrownBy(() -> builder.build().blueprint())
                .isInstanceOf(TopologyException.class)
                .hasMessageContainingAll("TableWaitTest.java", "withLoadFirst()", "feeds no table");
    }

    @Test
    void loadFirstOnATableThatItsStreamFeeds_isRefused() {
        KStream<String, String> orders = builder.stream("orders", loadFirst());
        orders.join(orders.repartition().toTable(), ROW);

        assertThatThrownBy(() -> builder.build().blueprint())
                .isInstanceOf(TopologyException.class)
                .hasMessageContaining("its table depends on the stream");
    }

    @Test
    void loadFirstOnOneOfTwoStreamsOfATopic_isRefused() {
        builder.stream("rows");
        orders().join(builder.stream("rows", loadFirst()).toTable(), ROW);

        assertThatThrownBy(builder::build).hasMessageContaining("only one has Consumed.withLoadFirst()");
    }

    @Test
    void recordsOlderThanUnreadRows_areCountedAsUnmatched_withOneWarning() {
        createTopics(1);
        orders().join(builder.<String, String>table("rows"), ROW).to("out");
        write("orders", EARLY);
        write("rows", LATE);

        try (ManualCommitApp app = start()) {
            assertThat(Warnings.of(JoinStreamTable.class, app::finish))
                    .singleElement()
                    .asString()
                    .contains("Consumed.withLoadFirst()");

            assertThat(unmatched(app)).isEqualTo(KEYS);
            assertThat(app.task().status().dropped()).isZero();
        }
    }

    @Test
    void unmatchedRecordsAfterAllRows_areCountedWithoutWarning_butNotByALeftJoin() {
        createTopics(1);
        KTable<String, String> rows = builder.table("rows");
        orders().leftJoin(rows, (order, row) -> order).join(rows, ROW).to("out");
        write("rows", "k0", "k0", EARLY);
        write("orders", LATE);

        try (ManualCommitApp app = start()) {
            assertThat(Warnings.of(JoinStreamTable.class, app::finish)).isEmpty();

            assertThat(unmatched(app)).isEqualTo(KEYS - 1);
        }
    }

    @Test
    void unmatchedRecordsWhileRowsAreUnreadUpstream_areWarnedOf() {
        createTopics(2);
        orders().join(builder.<String, String>stream("rows").repartition().toTable(), ROW);
        write("rows", "a", "a", EARLY + 1);

        try (ManualCommitApp app = start()) {
            app.finish();
            write("rows", LATE);
            app.run();
            write("orders", EARLY);

            assertThat(Warnings.of(JoinStreamTable.class, app::run)).hasSize(2); // one for each task
        }
    }

    private static double unmatched(ManualCommitApp app) {
        return app.stepped().metrics().metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("operator-drops-total")
                        && "unmatched".equals(metric.metricName().tags().get("reason")))
                .mapToDouble(metric -> (double) metric.metricValue())
                .sum();
    }

    private static Consumed<String, String> loadFirst() {
        return Consumed.with(Serdes.String(), Serdes.String()).withLoadFirst();
    }

    private static KTable<String, String> rekeyed(KStream<String, String> rows) {
        return rows.selectKey((key, row) -> row).toTable();
    }

    private KStream<String, String> orders() {
        return builder.stream("orders");
    }

    private void createTopics(int partitions) {
        List.of("orders", "rows", "other", "more", "out").forEach(topic -> harness.createTopic(topic, partitions));
    }

    private static List<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(number -> "k" + number).toList();
    }

    private void write(String topic, long timestamp) {
        harness.write(
                topic,
                keys().stream()
                        .map(key -> new ProducerRecord<>(topic, null, timestamp, key, key))
                        .toList());
    }

    private void write(String topic, String key, String value, long timestamp) {
        harness.write(topic, List.of(new ProducerRecord<>(topic, null, timestamp, key, value)));
    }

    private List<String> results() {
        return harness.read("out", new StringDeserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    /**
     * Starts with small queues, so that the partition of a waiting stream is paused. As in the test driver, there are
     * watermarks only with several partitions.
     */
    private ManualCommitApp start(String... more) {
        var settings = harness.settings(more);
        settings.put(StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG, "4");
        return new ManualCommitApp(builder.build(), settings, harness.log());
    }
}
