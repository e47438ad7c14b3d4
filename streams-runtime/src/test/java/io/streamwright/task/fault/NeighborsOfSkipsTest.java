package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static io.streamwright.task.fault.SkippingApp.sum;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.reflect.Reflection;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is skipped changes nothing for the records and results around it. */
class NeighborsOfSkipsTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> in = builder.stream("in");
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void cachedUpdateFailsOnOneBranch_aggregationOnAnotherStaysExact() {
        KTable<String, String> table = in.toTable(store());
        table.groupBy((key, value) -> KeyValue.pair("all", value))
                .reduce(SkippingApp::sum, (total, old) -> sum(total, "-" + old))
                .toStream()
                .to("out");
        table.toStream().foreach((key, value) -> failIf(value.equals("100")));

        assertThat(outputWithOneDeadLetter("ann=1", "ann=100", "ann=2")).endsWith("all=2");
    }

    @Test
    void skippedResultFromTheFuture_closesNoWindow() {
        finalSums(in.toTable(store()).toStream())
                .toStream((window, total) -> window.key())
                .to("out");

        assertThat(outputWithOneDeadLetter("zoe=bad@100000", "ann=1@1000", "bob=2@3000", "cat=3@200000"))
                .containsExactly("ann=1", "bob=2");
    }

    @Test
    void resultIsTooLargeForAChangelog_recordThatClosedItsWindowCounts() {
        finalSums(in)
                .mapValues(
                        (window, total) -> window.key().equals("ann") ? "x".repeat(20_000_000) : total,
                        NeighborsOfSkipsTest.<Windowed<String>>store()
                                .withKeySerde(WindowedSerdes.timeWindowedSerdeFrom(String.class, 1000)))
                .toStream((window, total) -> window.key())
                .mapValues(total -> total.substring(0, 1))
                .to("out");

        assertThat(outputWithOneDeadLetter("ann=1@0", "bob=2@5000", "cat=3@7000"))
                .containsExactly("bob=2");
    }

    @Test
    void oneRecordCausesGoodAndBadVersionsOfARow_onlyTheBadIsSkipped() {
        failAfterOutput(in.flatMapValues(value -> List.of("1", "2", value))
                .toTable(NeighborsOfSkipsTest.<String>store().withCachingDisabled())
                .suppress(Suppressed.untilTimeLimit(Duration.ZERO, Suppressed.BufferConfig.unbounded()))
                .toStream());

        assertThat(outputWithOneDeadLetter("ann=bad")).containsExactly("ann=1", "ann=2");
    }

    @Test
    void resultOfATimerHasAnotherValueAfterEachRewind_isSkipped() {
        failAfterOutput(in.delay(Delayed.inEventTime(ofSeconds(1)))
                .mapValues(value -> value + runs.incrementAndGet())
                .toTable(store())
                .toStream());

        assertThat(outputWithOneDeadLetter("ann=bad@0", "bob=1@5000")).isEmpty();
    }

    @Test
    void sessionHasAnotherTimeAfterEachRewind_onlyItsFailingStepIsSkipped() {
        failAfterOutput(
                builder.stream("clicks", Consumed.<String, String>with((record, time) -> runs.incrementAndGet()))
                        .groupByKey()
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(ofSeconds(1)))
                        .reduce(SkippingApp::sum)
                        .toStream((window, value) -> window.key()));

        try (var app = new SkippingApp(builder, "record")) {
            var clicks = app.driver.createInputTopic("clicks", new StringSerializer(), new StringSerializer());
            clicks.pipeInput("ann", "bad");
            clicks.pipeInput("bob", "1");

            assertThat(app.read("out")).containsExactly("ann=bad", "bob=1");
            assertThat(app.deadLetters()).containsExactly("ann=bad derived kept -");
            assertThat(app.handlerCalls).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void resultsHaveOtherKeysAfterEachRewind_taskGoesOn(Holder holder) {
        failAfterOutput(holder.behind(in, builder));
        List<String> input = List.of("ann=bad@0", "bob=2@0", "cat=bad@1", "end=0@5000");

        try (var app = new SkippingApp(builder, "record", Map.of("default.key.serde", NumberedKeys.class))) {
            app.driver.commitByHand();
            input.forEach(app::pipe);
            for (int commit = 0; commit < 5; commit++) { // a call starts after one, and its result needs another
                app.driver.commit();
            }

            assertThat(app.deadLetters()).hasSize(2);
            assertThat(app.read("out"))
                    .filteredOn(result -> result.startsWith("bob"))
                    .hasSize(1);
            assertThat(app.handlerCalls).isLessThan(20);
        }
    }

    /** Reads another key from the input each time. */
    public static final class NumberedKeys extends Serdes.WrapperSerde<String> {
        private static final AtomicInteger READS = new AtomicInteger();

        public NumberedKeys() {
            super(
                    new StringSerializer(),
                    (topic, bytes) ->
                            new String(bytes, UTF_8) + (topic.equals("in") ? "-" + READS.incrementAndGet() : ""));
        }
    }

    @Test
    void skippedRecordFiresAFailingTimer_noTimerStaysFired() {
        failAfterOutput(in.peek((key, value) -> failIf(key.equals("zoe"))).delay(Delayed.inEventTime(ofSeconds(1))));

        assertThat(outputWithOneDeadLetter("ann=bad@0", "bob=1@1", "zoe=1@900000", "cat=2@2"))
                .isEmpty();
    }

    @Test
    void skippedRecordReadsAnLruMap_evictionOrderStays() {
        builder.addStateStore(Stores.keyValueStoreBuilder(Stores.lruMap("last", 2), Serdes.String(), Serdes.String()));
        in.process(
                        () -> new ContextualProcessor<String, String, String, String>() {
                            @Override
                            public void process(Record<String, String> record) {
                                KeyValueStore<String, String> last = context().getStateStore("last");
                                String before = last.get(record.key());
                                failIf(record.value().equals("bad"));
                                last.put(record.key(), record.value());
                                context().forward(record.withValue(String.valueOf(before)));
                            }
                        },
                        "last")
                .to("out");

        assertThat(outputWithOneDeadLetter("ann=1", "bob=2", "ann=bad", "cat=3", "bob=4"))
                .endsWith("bob=2");
    }

    @Test
    void recordFailsOnTheBranchAfterACall_callIsNeverMade() {
        List<String> called = new ArrayList<>();
        in.mapValuesAsync(
                        (String key, String value) -> {
                            called.add(key);
                            return CompletableFuture.completedFuture(value);
                        },
                        Async.<String, String>as("call"))
                .to("out");
        in.foreach((key, value) -> failIf(value.equals("bad")));

        assertThat(outputWithOneDeadLetter("ann=bad", "bob=1")).containsExactly("bob=1");
        assertThat(called).containsExactly("bob");
    }

    @Test
    void manyRecordsOfOneInputFail_thoseOfAnotherRunAtMostTwice() {
        failAfterOutput(in.peek((key, value) -> runs.incrementAndGet()).merge(builder.stream("other")));

        try (var app = new SkippingApp(builder, "record")) {
            var other = app.driver.createInputTopic("other", new StringSerializer(), new StringSerializer());
            app.driver.commitByHand();
            IntStream.range(0, 100).forEach(time -> app.pipe("ann=1@" + time));
            IntStream.range(200, 220).forEach(time -> other.pipeInput("zoe", "bad", time));
            app.driver.commit();

            assertThat(app.read("out")).hasSize(100);
            assertThat(app.deadLetters()).hasSize(20);
            assertThat(runs).hasValueLessThanOrEqualTo(200);
        }
    }

    @Test
    void keyOfAnExpiredRowIsUnreadable_failsTheTaskAndSkipsNoRecord() {
        Deserializer<String> keys = (topic, bytes) -> {
            failIf(bytes[0] == 'a');
            return new String(bytes, UTF_8);
        };
        in.toTable(NeighborsOfSkipsTest.<String>store()
                .withKeySerde(Serdes.serdeFrom(new StringSerializer(), keys))
                .withCachingDisabled()
                .withTimeToLive(ofSeconds(1)));

        try (var app = new SkippingApp(builder, "record")) {
            assertThatThrownBy(() -> app.pipe("ann=1@0", "bob=2@5000"))
                    .hasMessageContaining("the key of an expired row cannot be read");
            assertThat(app.handlerCalls).isZero();
        }
    }

    @Test
    void userDefinedStoreHasNoChangelog_onlyTheStepIsSkipped() {
        StoreBuilder<?> unlogged = Stores.keyValueStoreBuilder(
                        Stores.inMemoryKeyValueStore("own"), Serdes.String(), Serdes.String())
                .withLoggingDisabled();
        StoreBuilder<?> own = Reflection.newProxy(
                StoreBuilder.class, (proxy, method, arguments) -> method.invoke(unlogged, arguments));
        builder.addStateStore(own);
        in.process(() -> record -> runs.incrementAndGet(), "own");
        in.foreach((key, value) -> failIf(key.equals("bob")));

        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "bob=2");

            assertThat(app.deadLetters()).containsExactly("bob=2 input kept in");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void punctuationWasScheduledByAnEarlierRecord_survivesTheSkip(boolean isRebuiltInInit) {
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("due"), Serdes.String(), Serdes.String()));
        in.to("copy");
        in.peek((key, value) -> failIf(key.equals("bob")))
                .process(() -> new Reminders(isRebuiltInInit, isRebuiltInInit), "due")
                .to("out");

        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "bob=2");
            app.driver.advanceWallClockTime(ofSeconds(1));
            app.pipe("bob=3");

            assertThat(app.read("out")).containsExactly("ann=due");
            assertThat(app.deadLetters())
                    .containsExactly(
                            isRebuiltInInit ? "bob=2 input none in" : "bob=2 input kept in", "bob=3 input none in");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void initScansAStore_skipWarnsUnlessItSchedulesAgain(boolean rebuilds) {
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("due"), Serdes.String(), Serdes.String()));
        in.process(() -> new Reminders(true, rebuilds), "due");
        failAfterOutput(in);

        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1");

            assertThat(Warnings.of("io.streamwright.task.graph.ProcessorStep", () -> app.pipe("bob=bad")))
                    .hasSize(rebuilds ? 0 : 1)
                    .allMatch(line -> line.contains("has lost the punctuations") && line.contains("[due]"));
        }
    }

    @Test
    void initScansNoStore_abortWarnsOfLostPunctuations() {
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("due"), Serdes.String(), Serdes.String()));
        in.process(() -> new Reminders(false, false), "due");

        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1");
            app.driver.faults().at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("rejected"));

            assertThat(Warnings.of("io.streamwright.task.graph.ProcessorStep", () -> app.pipe("bob=2")))
                    .singleElement()
                    .asString()
                    .contains("has lost the punctuations");
        }
    }

    private List<String> outputWithOneDeadLetter(String... input) {
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe(input);
            assertThat(app.deadLetters()).hasSize(1);
            return app.read("out");
        }
    }

    private static <K> Materialized<K, String, KeyValueStore<Bytes, byte[]>> store() {
        return Materialized.as("table");
    }

    private static KTable<Windowed<String>, String> finalSums(KStream<String, String> stream) {
        return stream.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(ofSeconds(1)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .aggregate(() -> "0", (key, value, total) -> sum(value, total));
    }

    private static void failAfterOutput(KStream<String, String> stream) {
        SkippingApp.needingRewinds(stream).to("out");
        stream.foreach((key, value) -> failIf(value.startsWith("bad")));
    }

    private static final class Reminders extends ContextualProcessor<String, String, String, String> {
        private final boolean scans;
        private final boolean rebuilds;
        private final Map<String, Cancellable> schedules = new HashMap<>();
        private KeyValueStore<String, String> due;

        Reminders(boolean scans, boolean rebuilds) {
            this.scans = scans;
            this.rebuilds = rebuilds;
        }

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            due = context.getStateStore("due");
            if (scans) {
                try (var rows = due.all()) {
                    if (rebuilds) {
                        rows.forEachRemaining(row -> schedule(row.key));
                    }
                }
            }
        }

        @Override
        public void process(Record<String, String> record) {
            due.put(record.key(), "due");
            schedule(record.key());
        }

        private void schedule(String key) {
            schedules.put(key, context().schedule(ofSeconds(1), PunctuationType.WALL_CLOCK_TIME, nowMs -> {
                schedules.remove(key).cancel();
                context().forward(new Record<>(key, due.delete(key), nowMs));
            }));
        }
    }
}
