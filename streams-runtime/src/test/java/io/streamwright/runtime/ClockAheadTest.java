package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One device's clock is ahead, and the readings of the others still count. */
class ClockAheadTest {
    private static final long MINUTE_MS = 60_000;
    private static final TimeWindows MINUTES = TimeWindows.ofSizeAndGrace(ofMinutes(1), ofMinutes(1));

    private final long nowMs = System.currentTimeMillis();
    private final long startMs = (nowMs / MINUTE_MS - 20) * MINUTE_MS;

    private AppHarness harness;

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(directory);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    enum Shape {
        WINDOWS(in -> rows(in.groupByKey().windowedBy(MINUTES).count())),
        FINAL_WINDOWS(in -> rows(in.groupByKey()
                .windowedBy(MINUTES)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count())),
        SUPPRESSED(in -> rows(in.groupByKey()
                .windowedBy(MINUTES)
                .count()
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())))),
        HOPPING(in -> rows(in.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(ofMinutes(2)).advanceBy(ofMinutes(1)))
                .count())),
        SLIDING(in -> rows(in.groupByKey()
                .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(ofMinutes(1)))
                .count())),
        SESSIONS(in -> rows(in.groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(ofMinutes(1)))
                .count())),
        REPARTITIONED_TWICE(in -> rows(in.repartition()
                .selectKey((key, _) -> key + "-again")
                .groupByKey()
                .windowedBy(MINUTES)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count())),
        LEFT_JOIN(in -> in.leftJoin(
                        in.filter((_, value) -> value.endsWith("0")),
                        (left, right) -> left + "+" + right,
                        JoinWindows.ofTimeDifferenceWithNoGrace(ofMinutes(1)))
                .selectKey((key, value) -> key + value)),
        DISTINCT(in -> in.mapValues(value -> value.substring(0, 9))
                .distinct(ofMinutes(2), (key, value) -> key + value)
                .processValues(() -> new ContextualFixedKeyProcessor<String, String, String>() {
                    @Override
                    public void process(FixedKeyRecord<String, String> record) {
                        context().forward(record.withValue(Long.toString(record.timestamp())));
                    }
                })
                .selectKey((key, value) -> key + value)),
        TIME_TO_LIVE(in -> in.groupByKey()
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                        .withTimeToLive(ofMinutes(5)))
                .mapValues(count -> count.toString())
                .toStream()),
        JOIN_WITH_GRACE(in -> in.join(
                        in.toTable(Materialized.<String, String>as(
                                Stores.persistentVersionedKeyValueStore("rows", ofMinutes(2)))),
                        (left, right) -> left + "+" + right,
                        Joined.<String, String, String>as("join").withGracePeriod(ofMinutes(1)))
                .selectKey((key, value) -> key + value)),
        VERSIONED_TABLE(in -> in.toTable(
                        Materialized.<String, String>as(Stores.persistentVersionedKeyValueStore("rows", ofMinutes(1))))
                .toStream()
                .selectKey((key, value) -> key + value));

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final Function<KStream<String, String>, KStream<String, String>> results;

        Shape(Function<KStream<String, String>, KStream<String, String>> results) {
            this.results = results;
        }

        Topology topology(String id) {
            var builder = new StreamsBuilder();
            results.apply(builder.stream(id + "-in")).to(id + "-out");
            return builder.build();
        }

        private static KStream<String, String> rows(KTable<Windowed<String>, Long> counts) {
            return counts.mapValues(count -> count.toString()).toStream((key, _) -> key.toString());
        }
    }

    static Stream<Arguments> shapes() {
        var inMicroseconds = EnumSet.of(Shape.SUPPRESSED, Shape.SESSIONS, Shape.VERSIONED_TABLE);
        return Stream.of(Shape.values())
                .map(shape -> Arguments.of(shape, inMicroseconds.contains(shape) ? "microseconds" : "50 minutes"));
    }

    @ParameterizedTest
    @MethodSource("shapes")
    void oneDeviceIsAhead_othersGetTheSameResults_alsoAfterARestore(Shape shape, String skew)
            throws InterruptedException {
        String expected = create(2);
        write(expected, "device", 0, 100, this::punctual);
        run(shape, expected);

        String id = create(2);
        write(id, "device", 0, 10, this::punctual);
        write(id, "ahead", 0, 4, n -> skew.equals("microseconds") ? nowMs * 1_000 : nowMs + 50 * MINUTE_MS + n);
        write(id, "device", 10, 40, this::punctual);
        run(shape, id);
        write(id, "device", 40, 100, this::punctual);
        run(shape, id);

        assertThat(results(id, "device")).isNotEmpty().isEqualTo(results(expected, "device"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 50})
    void firstRecordsAreAhead_theyCountInTheirOwnWindow(int records) throws InterruptedException {
        String id = create(1);
        write(id, "ahead", 0, records, _ -> nowMs + 50 * MINUTE_MS);
        write(id, "device", 0, 100, this::punctual);

        run(Shape.WINDOWS, id);

        assertThat(counted(id, "device")).isEqualTo(100);
        assertThat(counted(id, "ahead")).isEqualTo(records);
    }

    @Test
    void firstRecordsAreAheadAndAloneForNow_laterOnesCount() throws InterruptedException {
        String id = create(1);
        write(id, "ahead", 0, 8, _ -> nowMs + 50 * MINUTE_MS);
        run(Shape.WINDOWS, id);
        write(id, "device", 0, 100, this::punctual);

        run(Shape.WINDOWS, id);

        assertThat(counted(id, "device")).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource(names = {"WINDOWS", "FINAL_WINDOWS", "SESSIONS", "REPARTITIONED_TWICE"})
    void processorSetsTheTimestampsAndOneIsAhead_othersGetTheSameResults(Shape shape) throws InterruptedException {
        String expected = create(2);
        write(expected, "device", 0, 100, this::punctual);
        run(shape, expected);

        String id = create(2);
        Topology topology = stamping(
                shape,
                id,
                record -> record.key().startsWith("ahead") ? nowMs + 50 * MINUTE_MS : punctual(readingOf(record)));
        write(id, "device", 0, 10, n -> punctual(n) + 3 * MINUTE_MS);
        write(id, "ahead", 10, 14, n -> punctual(n) + 3 * MINUTE_MS);
        write(id, "device", 10, 40, n -> punctual(n) + 3 * MINUTE_MS);
        run(topology, id);
        write(id, "device", 40, 100, n -> punctual(n) + 3 * MINUTE_MS);
        run(topology, id);

        assertThat(results(id, "device")).isNotEmpty().isEqualTo(results(expected, "device"));
    }

    @ParameterizedTest
    @CsvSource({"WINDOWS, 60, 0", "WINDOWS, 10, 10", "SUPPRESSED, 60, 10", "REPARTITIONED_TWICE, 60, 10"})
    void processorShiftsTheTimestampsBackAndOneIsAhead_othersGetTheSameResults(Shape shape, int minutes, int before)
            throws InterruptedException {
        ToLongFunction<FixedKeyRecord<String, String>> shifted = record -> record.timestamp() - minutes * MINUTE_MS;
        String expected = create(1);
        write(expected, "device", 0, 100, this::punctual);
        run(stamping(shape, expected, shifted), expected);

        String id = create(1);
        Topology topology = stamping(shape, id, shifted);
        write(id, "device", 0, before, this::punctual);
        write(id, "ahead", 0, 2, n -> nowMs + 30 * MINUTE_MS + n);
        write(id, "device", before, 40, this::punctual);
        run(topology, id);
        write(id, "device", 40, 100, this::punctual);
        run(topology, id);

        assertThat(results(id, "device")).isNotEmpty().isEqualTo(results(expected, "device"));
    }

    @Test
    void processorCorrectsTheTimestampsOfTheDevice_itsRecordsCloseWindows() throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> kept =
                builder.<String, String>stream(id + "-in").filter((key, _) -> !key.startsWith("other"));
        Shape.FINAL_WINDOWS
                .results
                .apply(stamped(kept, record -> punctual(readingOf(record))))
                .to(id + "-out");
        write(id, "device", 0, 1, this::punctual);
        for (int reading = 1; reading < 20; reading++) {
            write(id, "other", reading, reading + 1, this::punctual);
            write(id, "device", reading, reading + 1, n -> punctual(n) * 1_000);
        }

        run(builder.build(), id);

        assertThat(counted(id, "device")).isEqualTo(12);
    }

    @Test
    void processorMakesForecasts_theyCloseTheirWindows() throws InterruptedException {
        String id = create(1);
        Topology topology = stamping(Shape.FINAL_WINDOWS, id, record -> startMs + (60 + readingOf(record)) * MINUTE_MS);
        write(id, "forecast", 0, 10, this::punctual);
        run(topology, id);
        write(id, "forecast", 10, 14, this::punctual);
        run(topology, id);

        assertThat(counted(id, "forecast")).isEqualTo(12);
    }

    private static Topology stamping(Shape shape, String id, ToLongFunction<FixedKeyRecord<String, String>> time) {
        var builder = new StreamsBuilder();
        shape.results.apply(stamped(builder.stream(id + "-in"), time)).to(id + "-out");
        return builder.build();
    }

    private static KStream<String, String> stamped(
            KStream<String, String> records, ToLongFunction<FixedKeyRecord<String, String>> time) {
        return records.processValues(() -> new ContextualFixedKeyProcessor<String, String, String>() {
            @Override
            public void process(FixedKeyRecord<String, String> record) {
                context().forward(record.withTimestamp(time.applyAsLong(record)));
            }
        });
    }

    private static int readingOf(FixedKeyRecord<String, String> record) {
        return Integer.parseInt(record.value().substring("reading-".length()));
    }

    @Test
    void partitionHasOnlyTheDeviceThatIsAhead_idlePartitionsDoNotFollowIt() throws InterruptedException {
        String id = create(2);
        var builder = new StreamsBuilder();
        Shape.WINDOWS
                .results
                .apply(builder.<String, String>stream(id + "-in").repartition())
                .to(id + "-out");
        try (StreamsApp app = withoutState(builder.build(), id)) {
            harness.write(
                    id + "-in",
                    IntStream.range(0, 10)
                            .mapToObj(n -> record(id, keyIn(0), n, nowMs + 50 * MINUTE_MS + n))
                            .toList());
            for (int from : List.of(0, 50)) {
                harness.write(
                        id + "-in",
                        IntStream.range(from, from + 50)
                                .mapToObj(n -> record(id, keyIn(1), n, punctual(n)))
                                .toList());
                if (from == 0) {
                    app.start();
                }
                assertThat(app.awaitCaughtUp(LONG)).isTrue();
            }
        }

        assertThat(counted(id, keyIn(1))).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repartition", "own topic"})
    void onlyTheDeviceThatIsAheadPassesForAWhile_nextTaskDoesNotFollowIt(String way) throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> kept =
                builder.<String, String>stream(id + "-in").filter((key, _) -> !key.startsWith("other"));
        Shape.WINDOWS.results.apply(through(way, kept, builder, id)).to(id + "-out");
        Topology topology = builder.build();

        write(id, "other", 0, 50, this::punctual);
        write(id, "ahead", 0, 20, n -> nowMs + 50 * MINUTE_MS + n);
        run(topology, id);
        write(id, "device", 50, 100, this::punctual);
        run(topology, id);

        assertThat(counted(id, "device")).isEqualTo(50);
        assertThat(counted(id, "ahead")).isEqualTo(20);
        assertThat(harness.read(id + "-out", new StringDeserializer()))
                .allSatisfy(result -> assertThat(result.headers()).isEmpty());
    }

    @Test
    void recordThatIsAheadIsTooLargeForItsRepartitionTopic_handlerGetsItsOwnHeaders() throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> enlarged = builder.<String, String>stream(id + "-in")
                .mapValues((key, value) -> key.startsWith("ahead") ? "x".repeat(2_000_000) : value);
        Shape.WINDOWS.results.apply(enlarged.repartition()).to(id + "-out");
        write(id, "device", 0, 1, this::punctual);
        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);

        run(builder.build(), id, "production.exception.handler", SkipsRecordsWithoutHeaders.class.getName());

        assertThat(counted(id, "device")).isEqualTo(1);
    }

    public static final class SkipsRecordsWithoutHeaders implements ProductionExceptionHandler {
        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
            return record.headers().iterator().hasNext() ? Response.fail() : Response.resume();
        }
    }

    @Test
    void aggregateKeepsTheTimestampThatIsAhead_nextTaskDoesNotFollowItsUpdates() throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> updates = builder.<String, String>stream(id + "-in")
                .groupByKey()
                .reduce(
                        (_, latest) -> latest,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("latest")
                                .withCachingDisabled())
                .toStream();
        Shape.WINDOWS.results.apply(updates.repartition()).to(id + "-out");
        Topology topology = builder.build();

        write(id, "ahead", 0, 4, _ -> nowMs + 50 * MINUTE_MS);
        write(id, "ahead", 4, 50, this::punctual);
        run(topology, id);
        write(id, "device", 50, 100, this::punctual);
        run(topology, id);

        assertThat(counted(id, "device")).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repartition", "own topic"})
    void forecasts_closeTheirWindowsInTheNextTask(String way) throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        Shape.FINAL_WINDOWS
                .results
                .apply(through(way, builder.stream(id + "-in"), builder, id))
                .to(id + "-out");
        write(id, "forecast", 0, 10, n -> startMs + (60 + n) * MINUTE_MS);

        run(builder.build(), id);

        assertThat(counted(id, "forecast")).isEqualTo(8);
    }

    @Test
    void repartitionTopicLosesItsWatermark_itsTimeHasNotFollowedTheDevice() throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        Shape.WINDOWS
                .results
                .apply(builder.<String, String>stream(id + "-in").repartition())
                .to(id + "-out");
        Topology topology = builder.build();

        write(id, "device", 0, 50, this::punctual);
        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        run(topology, id, "source.idle.advance.ms", "3600000");
        write(id, "device", 50, 100, this::punctual);
        run(topology, id);

        assertThat(counted(id, "device")).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({
        "WINDOWS, one task, 10",
        "WINDOWS, one task, 0",
        "WINDOWS, repartition, 10",
        "WINDOWS, repartition, 0",
        "SUPPRESSED, own topic, 10",
        "LEFT_JOIN, one task, 10",
        "SESSIONS, repartition, 10",
        "JOIN_WITH_GRACE, one task, 10",
        "VERSIONED_TABLE, repartition, 10"
    })
    void filterKeepsRecordsThatLagTheRest_oneThatIsAheadChangesNoResult(Shape shape, String way, int before)
            throws InterruptedException {
        assertThat(resultsOfLaggingDevices(shape, way, before, 3))
                .isNotEmpty()
                .isEqualTo(resultsOfLaggingDevices(shape, way, before, 0));
    }

    private Map<String, String> resultsOfLaggingDevices(Shape shape, String way, int before, int recordsAhead)
            throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> kept =
                builder.<String, String>stream(id + "-in").filter((key, _) -> !key.startsWith("other"));
        shape.results.apply(through(way, kept, builder, id)).to(id + "-out");
        Topology topology = builder.build();
        IntToLongFunction lagging = n -> punctual(n) - 30 * MINUTE_MS;

        write(id, "other", 0, 10, this::punctual);
        write(id, "device", 0, before, lagging);
        write(id, "ahead", 0, recordsAhead, n -> nowMs + 50 * MINUTE_MS + n);
        run(topology, id);
        write(id, "other", 10, 11, this::punctual);
        write(id, "ahead", 0, recordsAhead, n -> nowMs + 51 * MINUTE_MS + n);
        write(id, "device", before, 60, lagging);
        run(topology, id);
        return results(id, "device");
    }

    @ParameterizedTest
    @ValueSource(strings = {"one task", "repartition"})
    void filterKeepsOnlyForecasts_theyCloseWindowsAfterAnHour_alsoWithRestarts(String way) throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> kept =
                builder.<String, String>stream(id + "-in").filter((key, _) -> !key.startsWith("other"));
        Shape.FINAL_WINDOWS.results.apply(through(way, kept, builder, id)).to(id + "-out");
        Topology topology = builder.build();
        write(id, "device", 0, 1, _ -> startMs - 180 * MINUTE_MS);
        write(id, "other", 0, 1, _ -> startMs - 60 * MINUTE_MS);
        write(id, "forecast", 0, 1, _ -> nowMs + 600 * MINUTE_MS);
        run(topology, id);
        assertThat(counted(id, "device")).isZero();

        write(id, "other", 1, 2, _ -> startMs);
        write(id, "forecast", 1, 2, _ -> nowMs + 601 * MINUTE_MS);
        run(topology, id);

        assertThat(counted(id, "device")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"one task, 1", "repartition, 1", "repartition, 2", "own topic, 1"})
    void onlyRecordsThatAreAheadPass_theyCloseWindowsAtThePaceOfTheirPartition(String way, int partitions)
            throws InterruptedException {
        String id = create(partitions);
        var builder = new StreamsBuilder();
        KStream<String, String> kept =
                builder.<String, String>stream(id + "-in").filter((key, _) -> !key.startsWith("other"));
        Shape.FINAL_WINDOWS
                .results
                .apply(through(way, kept, builder, id).filter((_, value) -> value != null))
                .to(id + "-out");
        write(id, "device", 0, 1, this::punctual);
        write(id, "other", 0, 4, _ -> punctual(0));
        write(id, "ahead", 0, 4, n -> nowMs + 50 * MINUTE_MS + n);
        write(id, "other", 0, 50, this::punctual);
        write(id, "ahead", 0, 80, n -> nowMs + 50 * MINUTE_MS + n);

        run(builder.build(), id);

        assertThat(counted(id, "device")).isEqualTo(1);
        assertThat(counted(id, "ahead")).isZero();
    }

    @Test
    void backlogOfARepartitionedTable_rowThatIsAheadDoesNotHoldLaterRowsBack() throws InterruptedException {
        String id = create(1);
        harness.createTopic("rows-in", 1);
        var builder = new StreamsBuilder();
        KTable<String, String> rows =
                builder.<String, String>stream("rows-in").repartition().toTable();
        builder.<String, String>stream(id + "-in").join(rows, (_, _) -> "1").to(id + "-out");
        write("rows", "other", 0, 4, this::punctual);
        write("rows", "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        write("rows", "device", 4, 8, this::punctual);
        write(id, "device", 8, 12, this::punctual);

        run(builder.build(), id);

        assertThat(counted(id, "device")).isEqualTo(4);
    }

    @Test
    void backlogOfARepartitionedStream_recordThatIsAheadDoesNotLetLaterRowsOvertake() throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream(id + "-in");
        KTable<String, String> rows = input.filter((key, _) -> key.startsWith("row-"))
                .selectKey((key, _) -> key.substring("row-".length()))
                .toTable();
        input.repartition().join(rows, (_, row) -> row).to(id + "-out");
        write(id, "row-device", 0, 4, this::punctual);
        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        write(id, "device", 8, 12, this::punctual);
        write(id, "row-device", 40, 44, this::punctual);

        run(builder.build(), id);

        assertThat(results(id, "device").values())
                .containsExactlyInAnyOrder("reading-0", "reading-1", "reading-2", "reading-3");
    }

    private KStream<String, String> through(
            String way, KStream<String, String> records, StreamsBuilder builder, String id) {
        if (way.equals("one task")) {
            return records;
        }
        if (way.equals("repartition")) {
            return records.repartition();
        }
        harness.createTopic(id + "-between", 1);
        records.to(id + "-between");
        return builder.stream(id + "-between");
    }

    @Test
    void backlogOfTwoInputs_recordThatIsAheadDoesNotHoldItsPartitionBack() throws InterruptedException {
        String id = create(1);
        harness.createTopic("other-in", 1);
        write(id, "device", 0, 10, this::punctual);
        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        write(id, "device", 10, 100, this::punctual);
        write("other", "device", 0, 100, this::punctual);
        var builder = new StreamsBuilder();
        Shape.WINDOWS
                .results
                .apply(builder.stream(List.of(id + "-in", "other-in")))
                .to(id + "-out");

        run(builder.build(), id);

        assertThat(counted(id, "device")).isEqualTo(200);
    }

    @Test
    void extractorAndBacklogOfTwoInputs_recordThatIsAheadDoesNotHoldItsPartitionBack() throws InterruptedException {
        String id = create(1);
        harness.createTopic("other-in", 1);
        write(id, "device", 0, 10, _ -> nowMs);
        write(id, "ahead", 0, 1, _ -> nowMs);
        write(id, "device", 10, 100, _ -> nowMs);
        write("other", "device", 0, 100, _ -> nowMs);

        run(extracting(Shape.WINDOWS, id, "other-in"), id);

        assertThat(counted(id, "device")).isEqualTo(200);
    }

    @Test
    void extractorAndFirstRecordsAreAhead_othersCountAndFailuresAreHandledInTurn() throws InterruptedException {
        String id = create(1);
        write(id, "ahead", 0, 50, _ -> nowMs);
        write(id, "broken", 0, 1, _ -> nowMs);
        write(id, "device", 0, 100, _ -> nowMs);
        harness.createTopic("dead", 1);

        run(
                extracting(Shape.WINDOWS, id),
                id,
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName(),
                "errors.dead.letter.queue.topic.name",
                "dead");

        assertThat(counted(id, "device")).isEqualTo(100);
        assertThat(counted(id, "ahead")).isEqualTo(50);
        assertThat(harness.readBytes("dead")).hasSize(1);
    }

    @Test
    void extractorMakesForecasts_theyCloseTheirWindows() throws InterruptedException {
        String id = create(1);
        write(id, "ahead", 0, 20, _ -> nowMs);

        run(extracting(Shape.FINAL_WINDOWS, id), id);

        assertThat(counted(id, "ahead")).isEqualTo(18);
    }

    /** Takes the time from a reading's number. Those of the key "ahead" are a minute apart. */
    private Topology extracting(Shape shape, String id, String... moreInputs) {
        Consumed<String, String> consumed = Consumed.with((record, _) -> {
            int reading = Integer.parseInt(record.value().toString().substring("reading-".length()));
            if (record.key().toString().startsWith("broken")) {
                throw new IllegalArgumentException("no time");
            }
            return record.key().toString().startsWith("ahead")
                    ? startMs + (60 + reading) * MINUTE_MS
                    : punctual(reading);
        });
        var builder = new StreamsBuilder();
        shape.results
                .apply(builder.stream(Lists.asList(id + "-in", moreInputs), consumed))
                .to(id + "-out");
        return builder.build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cacheEmitsARecordThatIsAheadFirst_olderOnesBehindItCount(boolean inOwnStore) throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> updates = builder.<String, String>stream(id + "-in")
                .groupByKey()
                .reduce((_, latest) -> latest)
                .toStream();
        (inOwnStore ? filed(updates, builder) : Shape.WINDOWS.results.apply(updates)).to(id + "-out");
        Topology topology = builder.build();
        write(id, "device", 0, 1, this::punctual);
        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        run(topology, id);

        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        harness.write(
                id + "-in",
                IntStream.range(1, 100)
                        .mapToObj(n -> record(id, "device" + n, n, punctual(n)))
                        .toList());
        run(topology, id);

        assertThat(counted(id, "device")).isEqualTo(100);
    }

    /** Files each record in a store that keeps two minutes, and forwards what the store then has of it. */
    private static KStream<String, String> filed(KStream<String, String> records, StreamsBuilder builder) {
        builder.addStateStore(Stores.windowStoreBuilder(
                Stores.inMemoryWindowStore("filed", ofMinutes(2), ofMinutes(1), false),
                Serdes.String(),
                Serdes.String()));
        return records.processValues(
                () -> new ContextualFixedKeyProcessor<String, String, String>() {
                    @Override
                    public void process(FixedKeyRecord<String, String> record) {
                        WindowStore<String, String> store = context().getStateStore("filed");
                        store.put(record.key(), "1", record.timestamp());
                        if (store.fetch(record.key(), record.timestamp()) != null) {
                            context().forward(record.withValue("1"));
                        }
                    }
                },
                "filed");
    }

    @Test
    void onlyRecordsThatAreAheadPassAfterARestart_theyCloseWindowsInTheNextTask() throws InterruptedException {
        String id = create(1);
        var builder = new StreamsBuilder();
        KStream<String, String> kept =
                builder.<String, String>stream(id + "-in").filter((key, _) -> !key.startsWith("other"));
        Shape.FINAL_WINDOWS.results.apply(kept.repartition()).to(id + "-out");
        Topology topology = builder.build();
        write(id, "device", 0, 1, this::punctual);
        run(topology, id);

        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        write(id, "other", 0, 50, this::punctual);
        write(id, "ahead", 1, 2, _ -> nowMs + 50 * MINUTE_MS);
        run(topology, id);

        assertThat(counted(id, "device")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void forecasts_closeTheirWindows(int punctualRecords) throws InterruptedException {
        String id = create(1);
        long firstMs = startMs + 60 * MINUTE_MS;
        write(id, "device", 0, punctualRecords, this::punctual);
        write(id, "forecast", 0, 10, n -> firstMs + n * MINUTE_MS);
        run(Shape.FINAL_WINDOWS, id);
        write(id, "forecast", 10, 20, n -> firstMs + n * MINUTE_MS);
        run(Shape.FINAL_WINDOWS, id);

        assertThat(counted(id, "forecast")).isEqualTo(18);
    }

    @Test
    void inputStopsAndTheWallClockPassesTheRecord_heartbeatsStillCloseWindows() {
        String id = create(1);
        var builder = new StreamsBuilder();
        Shape.rows(builder.<String, String>stream(id + "-in")
                        .process(Heartbeats::new)
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeAndGrace(ofSeconds(1), ofSeconds(5)))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count())
                .to(id + "-out");
        try (StreamsApp app = withoutState(builder.build(), id)) {
            app.start();
            write(id, "device", 0, 1, _ -> System.currentTimeMillis());
            write(id, "ahead", 0, 1, _ -> System.currentTimeMillis() + 4_000);

            await().atMost(LONG).until(() -> counted(id, "device") == 1);
        }
    }

    /** Forwards its input, and from then on the time of the wall clock. */
    private static final class Heartbeats extends ContextualProcessor<String, String, String, String> {
        private boolean hasInput;

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            context.schedule(ofMillis(100), PunctuationType.WALL_CLOCK_TIME, timeMs -> {
                if (hasInput) {
                    context.forward(new Record<>("heartbeat", "", timeMs));
                }
            });
        }

        @Override
        public void process(Record<String, String> record) {
            hasInput = true;
            context().forward(record);
        }
    }

    @Test
    void recordFromTheFutureShouldCloseWindows_statusNamesTheSettingThatLetsIt() throws InterruptedException {
        String id = create(1);
        write(id, "device", 0, 5, this::punctual);
        write(id, "ahead", 0, 1, _ -> nowMs + 50 * MINUTE_MS);
        try (StreamsApp app = withoutState(Shape.FINAL_WINDOWS.topology(id), id)) {
            app.start();
            await().atMost(LONG).until(() -> app.status().toString().contains("stream.time.max.ahead.ms"));
        }
        assertThat(counted(id, "device")).isZero();

        write(id, "ahead", 1, 2, _ -> nowMs + 50 * MINUTE_MS);
        run(Shape.FINAL_WINDOWS.topology(id), id, "stream.time.max.ahead.ms", "-1");

        assertThat(counted(id, "device")).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aggregateHasARecordThatIsAhead_timeLimitStillEmitsIt(int partitions) throws InterruptedException {
        String id = create(partitions);
        write(id, "ahead", 0, 1, _ -> nowMs * 1_000);
        write(id, "device", 0, 50, this::punctual);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in")
                .groupBy((key, _) -> key.replace("ahead", "device"))
                .count()
                .suppress(Suppressed.untilTimeLimit(ofMinutes(1), Suppressed.BufferConfig.unbounded()))
                .mapValues(count -> count.toString())
                .toStream()
                .to(id + "-out");

        Topology topology = builder.build();

        run(topology, id);
        write(id, "device", 50, 100, this::punctual);
        run(topology, id);

        assertThat(counted(id, "device0")).isPositive();
    }

    @Test
    void recordIsAhead_suppressionKeepsItsLimit() {
        String id = create(1);
        write(id, "ahead", 0, 1, _ -> nowMs * 1_000);
        write(id, "device", 0, 10, this::punctual);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in")
                .groupByKey()
                .windowedBy(MINUTES)
                .count()
                .suppress(Suppressed.untilWindowCloses(
                        Suppressed.BufferConfig.maxRecords(2).shutDownWhenFull()));

        try (StreamsApp app = withoutState(builder.build(), id)) {
            app.start();

            assertThat(AppHarness.awaitFailure(app)).hasStackTraceContaining("exceeded its buffer limit");
        }
    }

    private long punctual(int reading) {
        return startMs + reading * 10_000L;
    }

    /** Returns a key of that partition of two. */
    private static String keyIn(int partition) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> "key" + n)
                .filter(key -> Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % 2 == partition)
                .findFirst()
                .orElseThrow();
    }

    private String create(int partitions) {
        String id = UUID.randomUUID().toString();
        harness.createTopic(id + "-in", partitions);
        harness.createTopic(id + "-out", 1);
        return id;
    }

    private void write(String id, String device, int from, int to, IntToLongFunction timestamp) {
        harness.write(
                id + "-in",
                IntStream.range(from, to)
                        .mapToObj(n -> record(id, device + n % 4, n, timestamp.applyAsLong(n)))
                        .toList());
    }

    private static ProducerRecord<String, String> record(String id, String key, int reading, long timestamp) {
        return new ProducerRecord<>(id + "-in", null, timestamp, key, "reading-" + reading);
    }

    private StreamsApp withoutState(Topology topology, String id, String... settings) {
        var all = harness.settings(settings);
        all.put("application.id", id);
        all.put("watermark.idle.ms", "0");
        StreamsApp app = harness.app(topology, all);
        app.cleanUp();
        return app;
    }

    private void run(Shape shape, String id) throws InterruptedException {
        run(shape.topology(id), id);
    }

    private void run(Topology topology, String id, String... settings) throws InterruptedException {
        try (StreamsApp app = withoutState(topology, id, settings)) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
    }

    private Map<String, String> results(String id, String device) {
        Map<String, String> latest = new HashMap<>();
        harness.read(id + "-out", new StringDeserializer()).stream()
                .filter(record -> record.key().contains(device))
                .forEach(record -> latest.compute(record.key(), (_, _) -> record.value()));
        return latest;
    }

    private long counted(String id, String device) {
        return results(id, device).values().stream().mapToLong(Long::parseLong).sum();
    }
}
