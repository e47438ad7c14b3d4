package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Predicate;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Idle sources, absurd timestamps and late records. */
class EventTimeTest {
    private static final long NOW_MS = 1_800_000_000_000L;

    // Keys, for topics with two partitions.
    private static final String IN_PARTITION_0 = "k3";
    private static final String IN_PARTITION_1 = "k0";

    private TopologyTestDriver driver;

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void idleSource_keepsTheLastWindowOpenByDefault() {
        start(1);
        pipe("a", NOW_MS);
        driver.advanceWallClockTime(Duration.ofDays(1));
        assertThat(finals()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void idleAdvance_closesTheLastWindowOnce_andKeepsItClosed(int partitions) {
        start(partitions, "source.idle.advance.ms", "5000");
        pipe("a", NOW_MS);
        driver.advanceWallClockTime(ofSeconds(64));
        assertThat(finals()).isEmpty();
        driver.advanceWallClockTime(ofSeconds(1));
        assertThat(finals()).containsExactly("a=1");

        driver.crash();
        driver.restart();
        pipe("a", NOW_MS + 1);
        driver.advanceWallClockTime(Duration.ofMinutes(10));

        assertThat(finals()).isEmpty();
        assertThat(drops("late")).isEqualTo(1);
    }

    @Test
    void idleAdvance_doesNotCountDowntime() {
        start(1, "source.idle.advance.ms", "5000");
        pipe("a", NOW_MS);
        driver.crash();
        driver.advanceWallClockTime(Duration.ofDays(1));
        driver.restart();
        pipe("a", NOW_MS + 1);
        driver.advanceWallClockTime(ofSeconds(65));

        assertThat(finals()).containsExactly("a=2");
    }

    @Test
    void recordFromTheFuture_closesWindowsInTheTestDriver() {
        start(1);
        pipe("a", NOW_MS);
        pipe("b", NOW_MS + 3_600_000);

        assertThat(finals()).containsExactly("a=1");
    }

    @Test
    void timestampBeyondTheLimit_goesToTheHandlerAndDoesNotMoveTime() {
        start(
                1,
                "max.timestamp.ahead.ms",
                "60000",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName(),
                "errors.dead.letter.queue.topic.name",
                "rejected");
        pipe("absurd", NOW_MS * 1_000);
        driver.crash();
        driver.restart();
        pipe("a", NOW_MS);
        pipe("b", NOW_MS + 60_000);

        assertThat(finals()).containsExactly("a=1");
        assertThat(topic("rejected").readValuesToList()).containsExactly("absurd");
    }

    @Test
    void timestampBeyondTheLimit_stopsTheTaskWithTheDefaultHandler() {
        start(1, "max.timestamp.ahead.ms", "60000");
        assertThatThrownBy(() -> pipe("a", NOW_MS + 60_001)).hasMessageContaining("max.timestamp.ahead.ms=60000");
    }

    @Test
    void lateRecord_isWrittenToItsTopicInTheTransaction() {
        start(1, "late.records.topic", "late");
        pipe("a", NOW_MS + 60_000);
        driver.faults()
                .at(LogCall.COMMIT)
                .ofWriter("app-1_0")
                .fail(() -> new TransactionAbortableException("injected"));
        pipe("b", NOW_MS);

        assertThat(drops("late")).as("processed twice").isEqualTo(2);
        assertThat(topic("late").readRecordsToList()).singleElement().satisfies(deadLetter -> {
            assertThat(deadLetter.value()).isEqualTo("b");
            assertThat(deadLetter.timestamp()).isEqualTo(NOW_MS);
            assertThat(new String(
                            deadLetter
                                    .headers()
                                    .lastHeader("__streams.errors.message")
                                    .value(),
                            UTF_8))
                    .contains("late at count", "is closed");
        });
    }

    @Test
    void lateRecordOfAStreamJoin_isWrittenToItsTopic() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .join(
                        builder.<String, String>stream("other"),
                        String::concat,
                        JoinWindows.ofTimeDifferenceWithNoGrace(ofSeconds(10)))
                .to("out");
        start(builder, Map.of("in", 1, "other", 1), "late.records.topic", "late");

        pipe("newest", NOW_MS + 60_000);
        pipe("kept", NOW_MS + 50_000);
        pipe("expired", NOW_MS);

        assertThat(topic("late").readValuesToList()).containsExactly("expired");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordOlderThanTheHistoryOfAJoinedTable_isWrittenToItsTopic(boolean hasGrace) {
        var builder = new StreamsBuilder();
        KTable<String, String> prices = builder.table(
                "prices", Materialized.as(Stores.inMemoryVersionedKeyValueStore("prices", ofSeconds(10))));
        builder.<String, String>stream("in")
                .join(
                        prices.filter((key, price) -> !price.equals("hidden")),
                        String::concat,
                        Joined.<String, String, String>as("priced").withGracePeriod(hasGrace ? ofSeconds(1) : null))
                .to("out");
        start(builder, Map.of("in", 1, "prices", 1), "late.records.topic", "late");
        var table = driver.createInputTopic("prices", new StringSerializer(), new StringSerializer());
        var orders = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
        table.pipeInput("unchanged", "=1", NOW_MS);
        table.pipeInput("filtered", "hidden", NOW_MS);
        table.pipeInput("changed", "=2", NOW_MS);
        table.pipeInput("changed", "=3", NOW_MS + 60_000);

        orders.pipeInput("unchanged", "a", NOW_MS + 1);
        orders.pipeInput("changed", "b", NOW_MS + 2);
        orders.pipeInput("filtered", "c", NOW_MS + 3);
        orders.pipeInput("unknown", "d", NOW_MS + 55_000);
        orders.pipeInput("unknown", "e", NOW_MS + 60_000);

        assertThat(finals()).containsExactly("a=1");
        assertThat(topic("late").readRecordsToList()).singleElement().satisfies(deadLetter -> {
            assertThat(deadLetter.value()).isEqualTo(hasGrace ? null : "b");
            assertThat(deadLetter.timestamp()).isEqualTo(NOW_MS + 2);
            assertThat(deadLetter
                            .headers()
                            .lastHeader("__streams.errors.offset")
                            .value())
                    .asString(UTF_8)
                    .isEqualTo("1");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"in", "app-counts-repartition", "app-counts-changelog"})
    void lateRecordsTopicThatTheApplicationReads_isRefused(String topic) {
        start(1);
        assertThatThrownBy(() -> start(1, "late.records.topic", topic))
                .hasMessageContainingAll("late.records.topic=" + topic, "does not read");
    }

    @Test
    void manyLateRecords_areAllCountedAndRarelyLogged() throws ClassNotFoundException {
        start(1);
        pipe("a", NOW_MS + 60_000);
        List<String> warnings = Warnings.of(
                Class.forName("io.streamwright.dsl.operator.window.WindowRows"),
                () -> IntStream.range(0, 200).forEach(any -> pipe("b", NOW_MS)));

        assertThat(drops("late")).isEqualTo(200);
        assertThat(warnings).hasSize(5).allSatisfy(line -> assertThat(line).contains("raise the grace period"));
    }

    @Test
    void expiredRowBehindARepartition_isNeitherJoinedNorAggregatedInto() {
        var builder = new StreamsBuilder();
        KStream<String, String> records = builder.<String, String>stream("in").repartition();
        KTable<String, String> rows = records.filter((key, value) -> !value.equals("?"))
                .groupByKey()
                .reduce(
                        String::concat,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows")
                                .withTimeToLive(ofSeconds(1)));
        records.leftJoin(rows, (value, row) -> value + "=" + row).to("out");
        start(builder, Map.of("in", 4));

        pipe("a", NOW_MS);
        pipe("b", NOW_MS + 999);
        pipe("c", NOW_MS + 1_999);
        pipe("?", NOW_MS + 2_999);

        assertThat(finals()).containsExactly("a=a", "b=ab", "c=c", "?=null");
    }

    @Test
    void idleAdvance_passesARepartitionedInputWithoutRecords() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .leftJoin(
                        builder.<String, String>stream("empty").repartition(),
                        (left, right) -> left + "=" + right,
                        JoinWindows.ofTimeDifferenceWithNoGrace(ofSeconds(10)))
                .to("out");
        start(builder, Map.of("in", 2, "empty", 2), "source.idle.advance.ms", "5000");
        pipe("a", NOW_MS);
        driver.advanceWallClockTime(ofSeconds(14));
        assertThat(finals()).isEmpty();
        driver.advanceWallClockTime(ofSeconds(2));
        assertThat(finals()).containsExactly("a=null");
    }

    /** The operators emit a record after others with later timestamps. */
    @ParameterizedTest
    @ValueSource(strings = {"leftJoin", "timeLimit", "hoppingFinal", "hoppingSuppressed"})
    @Tag("slow")
    void resultsThatAnOperatorHoldsBack_areNotLateBehindARepartition(String operator) {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream("in");
        KStream<String, String> byValue = in.selectKey((key, value) -> value);
        var hopping = TimeWindows.ofSizeWithNoGrace(ofSeconds(30)).advanceBy(ofSeconds(5));
        KStream<?, ?> results = switch (operator) {
            case "leftJoin" ->
                in.leftJoin(
                        in.filter((key, value) -> value.equals("matched")),
                        (left, right) -> left,
                        JoinWindows.ofTimeDifferenceAndGrace(Duration.ZERO, ofSeconds(30)));
            case "timeLimit" ->
                byValue.toTable(Materialized.with(Serdes.String(), Serdes.String()))
                        .suppress(Suppressed.untilTimeLimit(ofSeconds(30), Suppressed.BufferConfig.unbounded()))
                        .toStream();
            case "hoppingFinal" ->
                byValue.groupByKey()
                        .windowedBy(hopping)
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count()
                        .toStream();
            default ->
                byValue.groupByKey()
                        .windowedBy(hopping)
                        .count()
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                        .toStream();
        };
        var emitted = new AtomicLong();
        results.map((key, value) -> KeyValue.pair((key + "=" + value).contains("end") ? "end" : "all", "result"))
                .peek((key, value) -> emitted.addAndGet(key.equals("all") ? 1 : 0))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(ofSeconds(10)))
                .count(Named.as("count"))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key())
                .filter((key, count) -> key.equals("all"))
                .mapValues(count -> count.toString())
                .to("out");
        start(builder, Map.of("in", 2));

        for (int second = 0; second < 90; second++) {
            pipe(second % 2 == 0 ? "matched" : "single-" + second, NOW_MS + 1_000L * second);
        }
        pipe("end", NOW_MS + 1_000_000);
        pipe("end-2", NOW_MS + 2_000_000);

        assertThat(drops("late")).isZero();
        assertThat(finals().stream().mapToLong(Long::parseLong).sum())
                .isPositive()
                .isEqualTo(emitted.get());
    }

    /** The application writes two kinds of records to one partition, and those that it counts are an hour older. */
    @ParameterizedTest
    @ValueSource(strings = {"filter", "split", "flatMap", "tableJoin", "secondRepartition"})
    void recordsThatAreDroppedBehindARepartition_closeNoWindow(String operator) {
        var builder = new StreamsBuilder();
        KStream<String, String> all = builder.<String, String>stream("in")
                .selectKey((key, value) -> value)
                .repartition();
        Predicate<String, String> isOld = (key, value) -> value.startsWith("old");
        KStream<String, String> old = switch (operator) {
            case "filter" -> all.filter(isOld);
            case "split" ->
                all.split(Named.as("kind-")).branch(isOld).noDefaultBranch().get("kind-1");
            case "flatMap" -> all.flatMapValues(value -> isOld.test("", value) ? List.of(value) : List.of());
            case "tableJoin" -> all.join(builder.<String, String>table("kinds"), (value, kind) -> value);
            default -> all.filter(isOld).repartition();
        };
        countByMinute(old.groupByKey());
        start(builder, operator.equals("tableJoin") ? Map.of("in", 4, "kinds", 4) : Map.of("in", 4));
        if (operator.equals("tableJoin")) {
            var kinds = driver.createInputTopic("kinds", new StringSerializer(), new StringSerializer());
            IntStream.rangeClosed(0, 5).forEach(key -> kinds.pipeInput("old-" + key, "kind", 0L));
        }

        for (int second = 0; second < 10; second++) {
            pipe("new-" + second, NOW_MS + 3_600_000 + 1_000L * second);
            pipe("old-" + second % 5, NOW_MS + 1_000L * second);
        }
        assertThat(finals()).isEmpty();
        pipe("old-5", NOW_MS + 60_000);

        assertThat(finals())
                .as("also of partitions that did not get the last record")
                .containsExactlyInAnyOrder("old-0=2", "old-1=2", "old-2=2", "old-3=2", "old-4=2");
    }

    @Test
    void idleAdvance_doesNotContinueFromAFilteredTimestampInMicroseconds() {
        var builder = new StreamsBuilder();
        countByMinute(builder.<String, String>stream("in")
                .filter((key, value) -> !value.equals("absurd"))
                .groupByKey());
        start(builder, Map.of("in", 1), "source.idle.advance.ms", "5000");
        pipe("a", NOW_MS);
        driver.advanceWallClockTime(ofSeconds(6));
        pipe("absurd", NOW_MS * 1_000);
        driver.advanceWallClockTime(ofSeconds(6));
        pipe("a", NOW_MS + 12_000);

        driver.advanceWallClockTime(ofSeconds(70));

        assertThat(finals()).containsExactly("key=2");
    }

    @Test
    void resultHeldBehindAFilterInAQuietPartition_isNotLateBehindTheNextRepartition() {
        var builder = new StreamsBuilder();
        countByMinute(builder.<String, String>stream("in")
                .selectKey((key, value) -> value)
                .repartition()
                .filter((key, value) -> true)
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(ofSeconds(60)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce((first, next) -> first)
                .toStream()
                .groupBy((window, value) -> "all", Grouped.with(Serdes.String(), Serdes.String())));
        start(builder, Map.of("in", 2));
        driver.commitByHand();

        pipe(IN_PARTITION_1, NOW_MS);
        IntStream.rangeClosed(1, 3).forEach(step -> pipe(IN_PARTITION_0, NOW_MS + step * 600_000L));
        driver.commit();

        assertThat(drops("late")).isZero();
        assertThat(finals()).containsExactly("all=1", "all=1", "all=1");
    }

    @Test
    void taskWithoutAPartitionOfOneInput_advancesWithTheOthers() {
        var builder = new StreamsBuilder();
        KStream<String, String> narrow =
                builder.<String, String>stream("narrow").filter((key, value) -> true);
        narrow.to("copy");
        countByMinute(builder.<String, String>stream("in")
                .selectKey((key, value) -> value)
                .repartition()
                .merge(narrow)
                .groupByKey());
        start(builder, Map.of("in", 2, "narrow", 1));

        pipe(IN_PARTITION_1, NOW_MS);
        pipe(IN_PARTITION_0, NOW_MS + 60_000);

        assertThat(finals()).containsExactly(IN_PARTITION_1 + "=1");
    }

    @Test
    void versionedStoreWrittenBeforeTheFirstWatermark_reopens() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .repartition()
                .toTable(Materialized.as(Stores.persistentVersionedKeyValueStore("rows", ofSeconds(10))))
                .toStream()
                .to("out");
        start(builder, Map.of("in", 2));
        pipe("a", NOW_MS);

        driver.crash();
        driver.restart();

        pipe("b", NOW_MS + 1);
        assertThat(finals()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tombstonesOfExpiredRows_areNotLate(boolean repartitionsAgain) {
        var builder = new StreamsBuilder();
        KStream<String, String> changes = expiringRows(builder).toStream().mapValues(row -> "change");
        countByMinute((repartitionsAgain ? changes.repartition() : changes).groupByKey());
        start(builder, Map.of("in", 2));
        driver.commitByHand();

        IntStream.range(0, 10).forEach(row -> pipe("row-" + row, NOW_MS + row * 600_000L));
        driver.commit();

        assertThat(drops("late")).isZero();
        assertThat(finals()).as("two for each row but the last").hasSize(18);
    }

    @Test
    void rowInAQuietPartition_expiresAlthoughAnotherInputHasStopped() {
        var builder = new StreamsBuilder();
        expiringRows(builder)
                .toStream()
                .merge(builder.<String, String>stream("other").repartition())
                .to("out");
        start(builder, Map.of("in", 2, "other", 2));

        pipe(IN_PARTITION_1, NOW_MS);
        pipe(IN_PARTITION_0, NOW_MS + 600_000);

        assertThat(finals()).containsExactlyInAnyOrder(IN_PARTITION_1, IN_PARTITION_0, null);
    }

    private static KTable<String, String> expiringRows(StreamsBuilder builder) {
        return builder.<String, String>stream("in")
                .selectKey((key, value) -> value)
                .toTable(Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows")
                        .withTimeToLive(Duration.ofMinutes(2)));
    }

    @Test
    void join_waitsForResultsThatItsOtherSideStillHoldsBack() {
        var builder = new StreamsBuilder();
        var windows = JoinWindows.ofTimeDifferenceWithNoGrace(ofSeconds(10));
        KStream<String, String> in = builder.<String, String>stream("in").repartition();
        KStream<String, String> delayed = builder.<String, String>stream("other")
                .leftJoin(builder.<String, String>stream("empty"), (value, none) -> value, windows.after(ofSeconds(60)))
                .repartition();
        in.leftJoin(delayed, (left, right) -> left + "+" + right, windows).to("out");
        start(builder, Map.of("in", 2, "other", 2, "empty", 2));
        var other = driver.createInputTopic("other", new StringSerializer(), new StringSerializer());

        for (int step = 0; step < 4; step++) {
            other.pipeInput("key", "r" + step, NOW_MS + step * 40_000L);
            pipe("l" + step, NOW_MS + step * 40_000L);
        }

        assertThat(finals()).containsExactly("l0+r0", "l1+r1");
    }

    private void start(int partitions, String... more) {
        var builder = new StreamsBuilder();
        countByMinute(builder.<String, String>stream("in").groupBy((key, value) -> value));
        start(builder, Map.of("in", partitions), more);
    }

    private static void countByMinute(KGroupedStream<String, String> groups) {
        groups.windowedBy(TimeWindows.ofSizeWithNoGrace(ofSeconds(60)))
                .count(Named.as("count"), Materialized.as("counts"))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream()
                .map((window, count) -> KeyValue.pair("", window.key() + "=" + count))
                .to("out");
    }

    private void start(StreamsBuilder builder, Map<String, Integer> partitions, String... more) {
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        for (int index = 0; index < more.length; index += 2) {
            settings.put(more[index], more[index + 1]);
        }
        driver = new TopologyTestDriver(builder.build(), settings, Instant.ofEpochMilli(NOW_MS), partitions);
    }

    private void pipe(String value, long timestamp) {
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput("key", value, timestamp);
    }

    private List<String> finals() {
        return topic("out").readValuesToList();
    }

    private TestOutputTopic<String, String> topic(String name) {
        return driver.createOutputTopic(name, new StringDeserializer(), new StringDeserializer());
    }

    private double drops(String reason) {
        return driver.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("operator-drops-total")
                        && metric.metricName()
                                .tags()
                                .entrySet()
                                .containsAll(Map.of("reason", reason, "processor-node-id", "count")
                                        .entrySet()))
                .mapToDouble(metric -> (double) metric.metricValue())
                .sum();
    }
}
