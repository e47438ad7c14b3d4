package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.migration.EarlierState;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.TimerStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A topology is changed while its operators hold results back. */
@SuppressWarnings("UnnecessaryLambda") // the constants are parts of topologies
final class PendingWorkDeploymentTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Operators FILTER = stream -> stream.filter((key, value) -> true);
    private static final Operators CALL = stream ->
            stream.mapValuesAsync((key, value) -> CompletableFuture.completedFuture(value), Async.with(null, null));
    private static final Operators STUCK_CALL =
            stream -> stream.mapValuesAsync((key, value) -> new CompletableFuture<String>(), Async.with(null, null));
    private static final Operators DELAY = stream -> stream.delay(Delayed.inEventTime(MINUTE));
    private static final Operators LEFT_JOIN = stream -> stream.leftJoin(
            stream.filter((key, value) -> key.equals("tick")),
            (left, right) -> left,
            JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE));

    private AppHarness harness;

    interface Operators extends UnaryOperator<KStream<String, String>> {}

    @BeforeEach
    void writeInput(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "seen", "out").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("in", List.of(new ProducerRecord<>("in", 0, 600_000L, "ann", "tea")));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    static Stream<Arguments> holders() {
        Operators suppression = stream -> stream.toTable()
                .suppress(Suppressed.untilTimeLimit(MINUTE, Suppressed.BufferConfig.unbounded()))
                .toStream();
        return Stream.of(
                Arguments.of("records that wait for a call", STUCK_CALL),
                Arguments.of("timers or delayed records", DELAY),
                Arguments.of("records that wait for their join window", LEFT_JOIN),
                Arguments.of("buffered records", suppression),
                Arguments.of("windows that are emitted only", windows(EmitStrategy.onWindowClose())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("holders")
    void filterBeforeAnUnnamedOperator_isRefused(String work, Operators holder) {
        run(topology(holder));

        assertRefused(topology(FILTER, holder), "it holds " + work, "no longer in the topology");
    }

    @Test
    void checksAreNotStrict_workIsProtectedToo() throws InterruptedException {
        Operators branches = stream -> {
            LEFT_JOIN.apply(stream).to("out");
            return stream;
        };
        Operators delay = stream ->
                stream.delay(Delayed.<String, String>inEventTime(MINUTE).withName("later"));
        run(topology(branches, delay));

        assertThatThrownBy(() -> harness.runToEnd(topology(delay), StreamsConfig.STRICT_CONFIG, "false"))
                .hasMessageContaining("join window");
        assertThatThrownBy(() -> harness.runToEnd(topology(), StreamsConfig.STRICT_CONFIG, "false"))
                .hasMessageContaining("store later-timers");
    }

    @Test
    void operatorGetsItsOldName_itsRecordsComeOut() throws InterruptedException {
        run(topology(STUCK_CALL));

        harness.runToEnd(topology(
                FILTER,
                stream -> stream.mapValuesBlocking((key, value) -> value, Async.as("KSTREAM-ASYNC-0000000002"))));

        assertThat(harness.read("out")).containsExactly("ann=tea@600000");
    }

    @Test
    void generatedNamePassesToAnotherCall_isRefused() {
        var isCalled = new AtomicBoolean();
        Operators second = stream -> stream.mapValuesAsync(
                (key, value) -> {
                    isCalled.set(true);
                    return new CompletableFuture<String>();
                },
                Async.with(null, null));
        runUntil(topology(CALL, second), isCalled::get);

        assertRefused(topology(FILTER, CALL, CALL), "store KSTREAM-ASYNC-0000000003-pending", "another operator");
        assertRefused(topology(CALL, CALL, CALL), "store KSTREAM-ASYNC-0000000003-pending", "another operator");
    }

    @Test
    void callIsPendingBehindOneWithAnIdempotencyKey_renamingItIsRefused() {
        Operators keyed = stream -> stream.mapValuesBlocking((_, value, _) -> value, Async.as("first"));
        var isCalled = new AtomicBoolean();
        Operators second = stream -> stream.mapValuesAsync(
                (_, _, _) -> {
                    isCalled.set(true);
                    return new CompletableFuture<String>();
                },
                Async.with(null, null));
        runUntil(topology(keyed, second), isCalled::get);

        assertRefused(topology(FILTER, keyed, CALL), "it holds records that wait for a call");
    }

    @Test
    void pendingWorkHasComeOut_changeIsAccepted() throws InterruptedException {
        Operators withoutTicks = stream -> stream.filterNot((key, value) -> key.equals("tick"));
        run(topology(STUCK_CALL, LEFT_JOIN, withoutTicks, DELAY));
        for (long timeMs : List.of(670_000L, 900_000L)) {
            harness.write("in", List.of(new ProducerRecord<>("in", 0, timeMs, "tick", "")));
            harness.runToEnd(topology(CALL, LEFT_JOIN, withoutTicks, DELAY));
        }

        harness.runToEnd(topology(FILTER));

        assertThat(harness.read("out")).containsExactly("ann=tea@660000");
    }

    @Test
    void timerStoreIsRemoved_isRefusedUntilTheLossIsAcceptedOnce() throws InterruptedException {
        var store = new TimerStore<>("reminders", Serdes.String(), Serdes.String());
        run(topology()
                .addProcessor(
                        "remind",
                        () -> new Processor<String, String, Void, Void>() {
                            private Timers<String, String> timers;

                            @Override
                            public void init(ProcessorContext<Void, Void> context) {
                                timers = context.timers(store, timer -> {});
                            }

                            @Override
                            public void process(Record<String, String> record) {
                                timers.setInWallClockTime(record.key(), "", Long.MAX_VALUE / 2, null);
                            }
                        },
                        "source")
                .addStateStore(store.builder(), "remind"));

        assertRefused(topology(), "store reminders: it holds timers");

        harness.runToEnd(topology(), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "pending:reminders");
        harness.runToEnd(topology());
    }

    @Test
    void windowsAreNoLongerEmittedOnClose_isRefused() {
        run(topology(windows(EmitStrategy.onWindowClose())));

        assertRefused(topology(windows(EmitStrategy.onWindowUpdate())), "Keep the emit strategy");
    }

    @Test
    void recordOfAnEarlierRelease_stillProtectsOpenWindows() {
        Operators finals = windows(EmitStrategy.onWindowClose());
        run(topology(finals));
        EarlierState.rewrite(
                harness.log(),
                state ->
                        state.withEach(store -> EarlierState.with(store, store.serdes(), store.partitioning(), false)));

        assertRefused(topology(FILTER, finals), "it holds windows");
    }

    @Test
    void plainStoreOfAnEarlierReleaseHasAnOpenTransaction_mayBeRemoved() throws InterruptedException {
        run(topology(stream -> stream.groupByKey()
                .reduce(String::concat, Materialized.as("texts"))
                .toStream()));
        EarlierState.rewrite(
                harness.log(),
                state -> state.withEach(
                        store -> EarlierState.with(store, store.serdes(), Optional.empty(), store.emitsOnClose())));
        harness.write("in", "bob", "jam");

        try (TransactionalWriter crashed = harness.log().openWriter(new WriterOptions("crashed", MINUTE, MINUTE))) {
            crashed.begin();
            crashed.append(
                    new TopicPartition(topicEndingIn("-texts-changelog"), 0),
                    1,
                    new byte[] {'k'},
                    null,
                    LogRecord.NO_HEADERS);
            crashed.flush().join();
            harness.runToEnd(topology());
        }

        assertThat(harness.read("out")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-pending-changelog", "-repartition"})
    @Tag("slow")
    void crashLeftATransactionOpen_versionWithoutTheOperatorWaitsForItsAbort(String suffix)
            throws InterruptedException {
        harness.runToEnd(topology(KStream::repartition, CALL));
        var timeout = Duration.ofSeconds(2);

        try (TransactionalWriter crashed = harness.log().openWriter(new WriterOptions("crashed", timeout, MINUTE))) {
            crashed.begin();
            crashed.append(
                    new TopicPartition(topicEndingIn(suffix), 0), 1, new byte[] {'k'}, null, LogRecord.NO_HEADERS);
            crashed.flush().join();
            harness.write("in", "bob", "jam");
            harness.runToEnd(topology());
        }

        assertThat(harness.read("out")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renamedRepartitionTopic_isRefusedUntilItIsRead(boolean hasStore) throws InterruptedException {
        Operators moves = stream -> hasStore ? CALL.apply(stream.repartition()) : stream.repartition();
        run(topology(moves));
        harness.write(topicEndingIn("-repartition"), "bob", "jam");

        assertRefused(topology(FILTER, moves), "has unread records");

        harness.runToEnd(topology(moves));
        harness.runToEnd(topology(FILTER, moves));
        assertThat(harness.read("out")).hasSize(2);
    }

    @Test
    void repartitionWithoutAStoreIsRemoved_isRefusedUntilTheLossIsAcceptedOnce() throws InterruptedException {
        run(topology(KStream::repartition));
        String topic = topicEndingIn("-repartition");
        harness.write(topic, "bob", "jam");

        assertRefused(topology(), "topic " + topic, "has unread records");

        harness.runToEnd(topology(), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, topic);
        harness.runToEnd(topology());
    }

    @Test
    void branchesWithUnnamedDelaysSwapPlaces_isRefused_butANewOutputIsAccepted() throws InterruptedException {
        List.of("reminders", "refunds", "notices").forEach(topic -> harness.createTopic(topic, 1));
        run(topology(delayedTo("reminders"), delayedTo("refunds")));

        assertRefused(
                topology(delayedTo("refunds"), delayedTo("reminders")),
                "the operator that writes [reminders] had store");

        harness.runToEnd(topology(delayedTo("notices"), delayedTo("refunds")));
    }

    @Test
    void unnamedDelaysWithoutOutputsSwapPlaces_isRefused() throws InterruptedException {
        Operators filtered = stream -> {
            DELAY.apply(stream.filter((key, value) -> true)).foreach((key, value) -> {});
            return stream;
        };
        Operators mapped = stream -> {
            DELAY.apply(stream.mapValues(value -> value)).foreach((key, value) -> {});
            return stream;
        };
        run(topology(filtered, mapped));

        assertRefused(topology(mapped, filtered), "seems to have swapped places");
    }

    private static Operators delayedTo(String topic) {
        return stream -> {
            DELAY.apply(stream).repartition().to(topic);
            return stream;
        };
    }

    private String topicEndingIn(String suffix) {
        return harness.log().topics().names().stream()
                .filter(name -> name.endsWith(suffix))
                .findFirst()
                .orElseThrow();
    }

    private static Operators windows(EmitStrategy strategy) {
        return stream -> stream.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                .emitStrategy(strategy)
                .reduce(String::concat)
                .toStream((window, value) -> window.key());
    }

    private static Topology topology(Operators... chain) {
        var builder = new StreamsBuilder();
        KStream<String, String> stream = builder.stream("in", Consumed.as("source"));
        stream.to("seen");
        for (Operators operators : chain) {
            stream = operators.apply(stream);
        }
        stream.to("out");
        return builder.build();
    }

    /** Runs until the input is committed. */
    private void run(Topology topology) {
        runUntil(topology, () -> !harness.read("seen").isEmpty());
    }

    private void runUntil(Topology topology, Callable<Boolean> condition) {
        try (StreamsApp app = harness.app(topology, harness.settings())) {
            app.start();
            await().atMost(AppHarness.LONG).until(condition);
        }
    }

    private void assertRefused(Topology topology, String... reasons) {
        try (StreamsApp app = harness.app(topology, harness.settings())) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(IncompatibleDeploymentException.class)
                    .hasMessageContainingAll(reasons);
        }
    }
}
