package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windows;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Pause;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.Wait.Kind;
import io.streamwright.state.Stores;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each reason for a task to stand still gets its own sentence. {@link StandstillOnKafkaTest} has the outage. */
@Tag("slow")
final class StandstillTest extends StandstillFixture {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final TimeWindows MINUTES = TimeWindows.ofSizeAndGrace(MINUTE, GRACE);

    @BeforeEach
    void connect() {
        connect("memory:" + id);
    }

    static Stream<Arguments> operatorsThatWaitForTime() {
        EmitStrategy onClose = EmitStrategy.onWindowClose();
        return Stream.of(
                waiting(
                        "suppress",
                        65_000,
                        records -> records.groupByKey()
                                .windowedBy(MINUTES)
                                .count()
                                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                                .toStream()),
                waiting(
                        "window",
                        65_000,
                        records -> records.groupByKey()
                                .windowedBy(MINUTES)
                                .emitStrategy(onClose)
                                .count()
                                .toStream()),
                waiting(
                        "sliding",
                        15_001,
                        records -> records.groupByKey()
                                .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(Duration.ofSeconds(2), GRACE))
                                .emitStrategy(onClose)
                                .count()
                                .toStream()),
                waiting(
                        "session",
                        75_001,
                        records -> records.groupByKey()
                                .windowedBy(SessionWindows.ofInactivityGapAndGrace(MINUTE, GRACE))
                                .emitStrategy(onClose)
                                .count()
                                .toStream()),
                waiting(
                        "left join",
                        75_001,
                        records -> records.leftJoin(
                                records.filter((key, value) -> false),
                                (left, right) -> left,
                                JoinWindows.ofTimeDifferenceAndGrace(MINUTE, GRACE))));
    }

    private static Arguments waiting(
            String name, long dueMs, Function<KStream<String, String>, KStream<?, ?>> operator) {
        return Arguments.of(name, dueMs, operator);
    }

    @Test
    void windowAfterAJoinAndARepartition_namesOnlyTheInputThatAdvancesItsTime() throws Exception {
        String table = id + "-rows";
        harness.log().topics().create(new TopicSpec(table, 1, Map.of()));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input)
                .repartition()
                .leftJoin(builder.table(table), (value, row) -> value)
                .groupByKey()
                .windowedBy(MINUTES)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count();
        writeAt(input, 10_000);
        try (StreamsApp app = app(builder.build(), "disk")) {
            app.start();

            awaitWait(
                    app,
                    new TaskId(1, 0),
                    Kind.STREAM_TIME,
                    "The count .* waits for records on " + input + " to reach .*");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("operatorsThatWaitForTime")
    void windowWaitingForTime_namesTheExactTimeAtWhichItEmits(
            String name, long dueMs, Function<KStream<String, String>, KStream<?, ?>> operator) throws Exception {
        var results = new AtomicInteger();
        StreamsBuilder builder = new StreamsBuilder();
        operator.apply(builder.stream(input)).foreach((key, value) -> results.incrementAndGet());
        writeAt(input, 10_000);
        try (StreamsApp app = app(builder.build(), "disk")) {
            app.start();

            TaskReport report = awaitWait(
                    app,
                    FIRST,
                    Kind.STREAM_TIME,
                    "The \\w+ at StandstillTest.java:\\d+ waits for records on " + input + "-0 to reach "
                            + Instant.ofEpochMilli(dueMs) + "\\.");

            assertThat(report.streamTimeMs()).hasValue(10_000);
            writeAt(input, dueMs - 1);
            awaitCaughtUp(app);
            assertThat(results).hasValue(0);
            writeAt(input, dueMs);
            awaitCaughtUp(app);
            assertThat(results).hasValue(1);
        }
    }

    @Test
    void joinWithAGracePeriod_namesTheExactTimeAtWhichItEmits() throws Exception {
        String table = id + "-table";
        harness.createTopic(table, 1);
        var results = new AtomicInteger();
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .leftJoin(
                        builder.table(
                                table,
                                Materialized.<String, String>as(
                                        Stores.persistentVersionedKeyValueStore(STORE, MINUTE))),
                        (left, right) -> left,
                        Joined.<String, String, String>as("join").withGracePeriod(GRACE))
                .foreach((key, value) -> results.incrementAndGet());
        writeAt(input, 10_000);
        try (StreamsApp app = app(builder.build(), "disk")) {
            app.start();

            awaitWait(
                    app,
                    FIRST,
                    Kind.STREAM_TIME,
                    "The leftJoin .* on " + input + "-0 to reach 1970-01-01T00:00:15Z\\.");

            writeAt(input, 14_999);
            awaitCaughtUp(app);
            assertThat(results).hasValue(0);
            writeAt(input, 15_000);
            awaitCaughtUp(app);
            assertThat(results).hasValue(1);
        }
    }

    @Test
    void outerJoin_waitsForTimeOnlyWhileARecordIsUnmatched_alsoAfterARestart() throws Exception {
        String other = id + "-other";
        harness.createTopic(other, 1);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input)
                .outerJoin(
                        builder.stream(other),
                        (left, right) -> "",
                        JoinWindows.ofTimeDifferenceAndGrace(MINUTE, GRACE));
        Topology join = builder.build();
        writeAt(input, 10_000);
        try (StreamsApp app = app(join, "disk")) {
            app.start();
            awaitWait(app, FIRST, Kind.STREAM_TIME, ".*");

            writeAt(other, 10_000);
            awaitWait(app, FIRST, Kind.INPUT, ".*");

            writeAt(other, 20_000);
            awaitCaughtUp(app);
        }
        try (StreamsApp restarted = app(join, "disk")) {
            restarted.start();
            awaitWait(restarted, FIRST, Kind.STREAM_TIME, ".* to reach 1970-01-01T00:01:25.001Z\\.");
        }
    }

    @Test
    void customWindowsThatThrowForASkippedRecord_doNotFailTheStatusReport() throws Exception {
        var refusing = new Windows<Window>() {
            @Override
            public Map<Long, Window> windowsFor(long timestamp) {
                if (timestamp == 10_000) {
                    throw new IllegalArgumentException("no window");
                }
                return Map.of();
            }

            @Override
            public long size() {
                return 60_000;
            }

            @Override
            public long gracePeriodMs() {
                return 1;
            }
        };
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input)
                .groupByKey()
                .windowedBy(refusing)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count();
        writeAt(input, 10_000);
        String skipping = LogAndContinueProcessingExceptionHandler.class.getName();
        try (StreamsApp app = app(builder.build(), "disk", "processing.exception.handler", skipping)) {
            app.start();
            awaitCaughtUp(app);

            assertThat(app.status().errors())
                    .extracting(ErrorEvent::outcome)
                    .containsExactly(ErrorEvent.Outcome.SKIPPED);
        }
    }

    @Test
    void windowThatEmitsEveryUpdate_waitsOnlyForInput() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input).groupByKey().windowedBy(MINUTES).count();
        writeAt(input, 10_000);
        long startMs = System.currentTimeMillis();
        try (StreamsApp app = app(builder.build(), "disk")) {
            app.start();

            TaskReport report = awaitTask(
                    app,
                    FIRST,
                    task -> task.lastCommit().isPresent()
                            && task.lag().isPresent()
                            && task.waitingFor().kind() == Kind.INPUT);

            assertThat(report.waitingFor().sentence()).isEqualTo("Waits for new records on " + input + "-0.");
            assertThat(report.lag()).hasValue(0);
            assertThat(report.records()).isEqualTo(1);
            assertThat(report.thread()).isEqualTo(id + "-worker-1");
            assertThat(report.lastCommit().orElseThrow().timeMs()).isBetween(startMs, System.currentTimeMillis() + 2);
        }
    }

    @Test
    void laggingUpstream_isNamedWithItsBacklog() throws Exception {
        String wide = id + "-wide";
        harness.createTopic(wide, 2);
        var gate = new Gate();
        StreamsBuilder builder = new StreamsBuilder();
        KGroupedStream<String, String> all = builder.<String, String>stream(wide)
                .peek((key, value) -> {
                    if (value.equals("stuck")) {
                        gate.pass();
                    }
                })
                .groupBy((key, value) -> "all", Grouped.as("all"));
        all.windowedBy(MINUTES).emitStrategy(EmitStrategy.onWindowClose()).count();
        // Partition 0 has key "a" and partition 1 has key "d". Each of the four tasks has a thread.
        try (StreamsApp app =
                        app(builder.build(), "disk", "num.stream.threads", "4", "transaction.timeout.ms", "120000");
                gate) {
            app.start();
            harness.write(wide, List.of(record(wide, "a", "1", 10_000), record(wide, "d", "1", 10_000)));
            awaitCaughtUp(app);

            harness.write(wide, List.of(record(wide, "d", "stuck", 11_000), record(wide, "d", "2", 12_000)));

            TaskReport report = awaitWait(
                    app,
                    new TaskId(1, 0),
                    Kind.UPSTREAM,
                    "Waits for upstream task 0_1, which has [34] offsets of " + wide
                            + "-1 to go and holds the watermark of " + id
                            + "-all-repartition at 1970-01-01T00:00:10Z\\.");
            assertThat(report.watermarkMs()).hasValue(10_000);
        }
    }

    @Test
    void emptySourcePartition_isNamedWhileItHoldsTheWatermarkBack() {
        String wide = id + "-wide";
        harness.createTopic(wide, 2);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(wide)
                .groupBy((key, value) -> "all", Grouped.as("all"))
                .windowedBy(MINUTES)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count();
        harness.write(wide, List.of(record(wide, "a", "1", 10_000), record(wide, "a", "1", 500_000)));
        try (StreamsApp app = app(builder.build(), "disk", "watermark.idle.ms", "600000")) {
            app.start();

            awaitWait(
                    app,
                    new TaskId(1, 0),
                    Kind.UPSTREAM,
                    "Waits for upstream task 0_1, which writes nothing from " + wide + "-1 and keeps " + id
                            + "-all-repartition from having a watermark until it counts as idle \\(watermark.idle.ms=600000\\)\\.");
        }
    }

    @Test
    void laggingUpstream_isNamedWithoutWatermarksToo() {
        var gate = new Gate();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input)
                .peek((key, value) -> gate.pass())
                .repartition(Repartitioned.as("moved"))
                .foreach((key, value) -> {});
        writeOnes(5);
        try (StreamsApp app = app(builder.build(), "disk", "num.stream.threads", "2");
                gate) {
            app.start();

            awaitWait(
                    app,
                    new TaskId(1, 0),
                    Kind.UPSTREAM,
                    "Waits for upstream task 0_0, which writes " + id + "-moved-repartition and has 6 offsets of "
                            + input + "-0 to go\\.");
        }
    }

    @Test
    void restore_showsItsProgress_andFailsOnlyReadiness() throws Exception {
        harness.write(input, distinctKeys(input));
        run(sum(), "old disk");
        try (StreamsApp app = app(sum(), "new disk");
                var gate = new Gate()) {
            app.setGlobalStateRestoreListener(holdingAfterFirstBatch(gate));
            app.start();

            TaskReport report = awaitWait(
                    app,
                    FIRST,
                    Kind.RESTORE,
                    "Restores store rows from " + changelog + ": \\d+ % done, [\\d,]+ offsets left, about .*s\\.");

            assertThat(report.restores()).singleElement().satisfies(restore -> {
                assertThat(restore.fraction()).isStrictlyBetween(0.0, 1.0);
                assertThat(restore.endOffset()).isGreaterThan(20_000);
            });
            assertThat(app.status().readiness().ok()).isFalse();
            assertThat(app.status().readiness().reason()).startsWith("Restoring 1 changelog partition, with ");
            assertThat(app.status().liveness().ok()).isTrue();
            gate.release();
            soon().until(() -> app.status().readiness().ok());
            assertThat(app.status().task(FIRST).orElseThrow().restores()).isEmpty();
        }
    }

    @Test
    void globalRestore_isReported_andTheInstanceHasNoOtherTask() {
        String table = id + "-table";
        harness.createTopic(table, 1);
        harness.write(table, distinctKeys(table));
        StreamsBuilder builder = new StreamsBuilder();
        builder.globalTable(table, Materialized.as(STORE));
        builder.stream(input).foreach((key, value) -> {});
        try (StreamsApp app = app(builder.build(), "disk");
                var gate = new Gate()) {
            app.setGlobalStateRestoreListener(holdingAfterFirstBatch(gate));
            app.start();

            String progress = "store rows from " + table + "-0: \\d+ % done, .*, about .*";
            awaitWait(app, TaskEnvironment.GLOBAL, Kind.RESTORE, "Restores " + progress);
            assertThat(app.status().tasks()).hasSize(1);
            assertThat(app.status().readiness().ok()).isFalse();
            gate.release();
            awaitWait(app, TaskEnvironment.GLOBAL, Kind.INPUT, "Waits for new records on " + table + "-0\\.");
        }
    }

    @Test
    void foreignOpenTransaction_isNamed() throws Exception {
        try (StreamsApp app = app(copy(), "disk")) {
            app.start();
            awaitCaughtUp(app);
            assertOpenTransactionIsNamed(app);
        }
    }

    @Test
    void foreignOpenTransactionOnAChangelog_isNamedByTheRestore() throws Exception {
        writeOnes(5);
        run(sum(), "old disk");
        var options = new WriterOptions(id + "-killed", Duration.ofMinutes(5), AppHarness.LONG);
        try (TransactionalWriter foreign = harness.log().openWriter(options);
                StreamsApp app = app(sum(), "new disk")) {
            leaveTransactionOpen(foreign, changelog);
            app.start();

            awaitWait(
                    app,
                    FIRST,
                    Kind.OPEN_TRANSACTION,
                    "The restore of store rows waits for transaction " + id + "-killed, .* of " + changelog
                            + " from .*");

            foreign.abort().join();
            soon().until(() -> app.status().readiness().ok());
        }
    }

    @Test
    void offlinePartition_isNotBlamedByATaskThatKeepsCommitting() {
        LogProvider offline = intercepting(LogProvider.class, LogProviders.installed(), new TopicPartition(input, 0));
        try (StreamsApp app = new StreamsApp(idleAndBusy(), settings("disk"), offline)) {
            app.start();

            awaitWait(app, FIRST, Kind.BROKER, ".*, of which at least one has not responded for .*");
            awaitWait(app, BUSY, Kind.NOTHING, "Is processing.*");
        }
    }

    /** Wraps a part of the log so that the status thread's requests for a partition's end offset time out. */
    private static <T> T intercepting(Class<T> type, Object target, TopicPartition offline) {
        return Reflection.newProxy(type, (proxy, method, arguments) -> {
            if (method.getName().equals("requestOffsets")
                    && Thread.currentThread().getName().endsWith("-status")) {
                var results = new HashMap<Object, Object>((Map<?, ?>) method.invoke(target, arguments));
                results.replace(
                        offline, CompletableFuture.failedFuture(new TimeoutException(offline + " has no leader")));
                return results;
            }
            try {
                Object result = method.invoke(target, arguments);
                return result instanceof EngineLog || result instanceof LogAdmin
                        ? intercepting(method.getReturnType(), result, offline)
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    @Test
    void slowProcessor_isNamedWithItsTimePerRecord() {
        var slow = new AtomicBoolean(true);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input)
                .peek((key, value) -> {}, Named.as("before"))
                .peek((key, value) -> Pause.forMs(slow.get() ? 50 : 0), Named.as("enrich"))
                .foreach((key, value) -> {}, Named.as("after"));
        writeOnes(900);
        try (StreamsApp app = app(builder.build(), "disk")) {
            app.start();

            awaitWait(
                    app,
                    FIRST,
                    Kind.PROCESSOR,
                    "Needs \\d+ ms for each record, mostly in operator enrich \\(KStream.peek at .*\\), with \\d+ offsets to go\\.");

            slow.set(false);
            awaitWait(app, FIRST, Kind.INPUT, ".*");
        }
    }

    @Test
    void processorThatNeverReturns_isNamedWithItsRecord_alsoByTheOtherTasksOfItsThread() {
        String other = id + "-other";
        harness.createTopic(other, 1);
        var gate = new Gate();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input)
                .filter((key, value) -> value.equals("stuck"))
                .foreach((key, value) -> gate.pass(), Named.as("call"));
        builder.stream(other).foreach((key, value) -> {});
        try (StreamsApp app = app(builder.build(), "disk");
                gate) {
            app.start();
            soon().until(() -> app.status().readiness().ok());
            harness.write(input, "a", "1", "a", "2", "a", "stuck");

            awaitWait(
                    app,
                    FIRST,
                    Kind.PROCESSOR,
                    "Waits for operator call \\(KStream.foreach at .*\\), which has been running for \\d+ s on offset 2 of "
                            + input + "-0\\.");
            awaitWait(
                    app,
                    new TaskId(1, 0),
                    Kind.THREAD,
                    "Waits for its thread " + id
                            + "-worker-1, which task 0_0 has occupied for \\d+ s in operator call .*");
            assertThat(app.status().liveness().ok()).isTrue();
        }
    }

    @Test
    void pausedApplication_showsItsGrowingLag() throws Exception {
        try (StreamsApp app = app(copy(), "disk")) {
            app.pause();
            app.start();
            writeOnes(7);

            TaskReport report = awaitTask(app, FIRST, task -> task.lag().orElse(0) == 8); // with the commit marker

            assertThat(report.waitingFor())
                    .isEqualTo(new Wait(Kind.PAUSED, "Fetches no input until the paused application is resumed."));
        }
    }

    @Test
    void emptyPartitionOfAMerge_isNamedWithMaxTaskIdle() {
        String other = id + "-other";
        harness.createTopic(other, 1);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input).merge(builder.stream(other)).foreach((key, value) -> {});
        writeOnes(3);
        try (StreamsApp app = app(builder.build(), "disk", "max.task.idle.ms", "600000")) {
            app.start();

            awaitWait(
                    app,
                    FIRST,
                    Kind.EMPTY_PARTITION,
                    "Holds 3 records back to keep timestamp order with " + other
                            + "-0, where none has arrived \\(max.task.idle.ms=600000\\)\\.");
        }
    }

    @Test
    void commitWithoutResponse_namesTheTransaction_alsoWhenTheTaskMustMove() {
        FaultyLog log = FaultyLog.over(LogProviders.installed());
        Fault held = log.at(LogCall.COMMIT).afterItTookEffect().hold();
        String other = id + "-other";
        harness.createTopic(other, 1);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(other).foreach((key, value) -> {});
        builder.stream(input).foreach((key, value) -> {});
        var moving = new TaskId(1, 0);
        writeOnes(1);
        try (StreamsApp app = new StreamsApp(builder.build(), settings("disk"), log)) {
            app.start();

            awaitWait(
                    app,
                    moving,
                    Kind.TRANSACTION,
                    "Has waited \\d+ s for the log to end transaction " + id + "-1_0\\.");

            app.addStreamThread();

            awaitWait(app, moving, Kind.REBALANCE, "Finishes transaction " + id + "-1_0 in order to close\\.");
            assertThat(app.status().readiness().reason()).contains("rebalancing");
            held.release();
        }
    }

    private void writeAt(String topic, long timestampMs) {
        harness.write(topic, List.of(record(topic, "key-" + timestampMs, "1", timestampMs)));
    }

    private static ProducerRecord<String, String> record(String topic, String key, String value, long timestampMs) {
        return new ProducerRecord<>(topic, null, timestampMs, key, value);
    }

    /** Returns more records than one poll does. */
    private static List<ProducerRecord<String, String>> distinctKeys(String topic) {
        return IntStream.range(0, 20_000)
                .mapToObj(key -> record(topic, "key-" + key, "1", 0))
                .toList();
    }

    private static StateRestoreListener holdingAfterFirstBatch(Gate gate) {
        return new StateRestoreListener() {
            @Override
            public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {}

            @Override
            public void onBatchRestored(TopicPartition partition, String store, long endOffset, long records) {
                gate.pass();
            }

            @Override
            public void onRestoreEnd(TopicPartition partition, String store, long records) {}
        };
    }
}
